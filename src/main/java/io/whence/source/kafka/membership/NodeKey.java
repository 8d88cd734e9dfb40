package io.whence.source.kafka.membership;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.whence.cluster.Member;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/**
 * The key pair that authenticates one process to the other nodes of a Whence cluster. The key's
 * fingerprint is published through the consumer group that tracks the cluster's membership.
 *
 * <p>A token is a JSON Web Signature (JWS) whose header contains the sender's public key and whose
 * payload is the recipient's fingerprint. A token is valid only for that recipient, so a process
 * that takes over a dead node's address cannot reuse the tokens that it receives. Thread-safe.
 */
public final class NodeKey {
  private static final String ALGORITHM = AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256;
  private static final int MAX_CACHED = 10_000;
  private static final int MAX_TOKEN_CHARS = 1_000;

  private final PublicJsonWebKey key;
  private final String fingerprint;
  private final Cache<String, String> tokensByRecipient =
      CacheBuilder.newBuilder().maximumSize(MAX_CACHED).build();
  private final Cache<String, String> signersByToken =
      CacheBuilder.newBuilder().maximumSize(MAX_CACHED).build();

  public NodeKey() {
    try {
      key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    } catch (JoseException e) {
      throw new IllegalStateException("this JVM cannot generate P-256 keys", e);
    }
    fingerprint = fingerprintOf(key);
    // Load the signature algorithm now, so that loading it does not block an event loop later.
    var unused = sign(fingerprint);
  }

  public String fingerprint() {
    return fingerprint;
  }

  /** See {@link io.whence.cluster.Cluster#token}. */
  public String token(Member recipient) {
    return tokensByRecipient.asMap().computeIfAbsent(recipient.keyFingerprint(), this::sign);
  }

  /**
   * Returns the member that signed the token, or empty if the token is invalid or was issued for
   * another recipient.
   */
  public Optional<Member> authenticate(String token, List<Member> members) {
    String signer = signersByToken.getIfPresent(token);
    if (signer != null) {
      return find(signer, members);
    }
    Optional<Member> member =
        token.length() > MAX_TOKEN_CHARS ? Optional.empty() : verify(token, members);
    member.ifPresent(verifiedMember -> signersByToken.put(token, verifiedMember.keyFingerprint()));
    return member;
  }

  private String sign(String recipient) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(ALGORITHM);
    signature.setJwkHeader(key); // jose4j writes only the public key.
    signature.setPayload(recipient);
    signature.setKey(key.getPrivateKey());
    try {
      return signature.getCompactSerialization();
    } catch (JoseException e) {
      throw new IllegalStateException("this JVM cannot sign with " + ALGORITHM, e);
    }
  }

  private Optional<Member> verify(String token, List<Member> members) {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, ALGORITHM));
    try {
      signature.setCompactSerialization(token);
      PublicJsonWebKey senderKey = signature.getJwkHeader();
      if (senderKey == null) {
        return Optional.empty();
      }
      signature.setKey(senderKey.getPublicKey());
      Optional<Member> signer = find(fingerprintOf(senderKey), members);
      return signer.isPresent()
              && signature.verifySignature()
              && signature.getPayload().equals(fingerprint)
          ? signer
          : Optional.empty();
    } catch (JoseException | RuntimeException e) {
      return Optional.empty(); // jose4j reports some malformed headers with unchecked exceptions.
    }
  }

  private static Optional<Member> find(String signer, List<Member> members) {
    return members.stream().filter(member -> member.keyFingerprint().equals(signer)).findFirst();
  }

  private static String fingerprintOf(PublicJsonWebKey key) {
    return HexFormat.of().formatHex(key.calculateThumbprint("SHA-256"), 0, GroupCodec.HASH_BYTES);
  }
}
