package io.whence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** A signed token and the key set that verifies it, as files for OAUTHBEARER logins. */
public record KafkaOauth(Path token, Path keySet) {
  private static final String PACKAGE = "org.apache.kafka.common.security.oauthbearer.";
  private static final String LOGIN = PACKAGE + "OAuthBearerLoginModule required";

  /** Issues a token that is valid for one hour. */
  public static KafkaOauth create(Path directory, String user)
      throws IOException, GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    KeyPair keys = generator.generateKeyPair();
    long now = Instant.now().getEpochSecond();
    String claims =
        json("{'sub':'%s','iss':'test','aud':'kafka','iat':%s,'exp':%s}", user, now, now + 3600);
    String body =
        base64(json("{'alg':'RS256','kid':'test'}").getBytes(UTF_8))
            + "."
            + base64(claims.getBytes(UTF_8));
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(keys.getPrivate());
    signature.update(body.getBytes(UTF_8));
    RSAPublicKey key = (RSAPublicKey) keys.getPublic();
    String keySet =
        json(
            "{'keys':[{'kty':'RSA','kid':'test','n':'%s','e':'%s'}]}",
            base64(key.getModulus().toByteArray()), base64(key.getPublicExponent().toByteArray()));
    return new KafkaOauth(
        Files.writeString(directory.resolve("token"), body + "." + base64(signature.sign())),
        Files.writeString(directory.resolve("jwks.json"), keySet));
  }

  private static String json(String template, Object... values) {
    return template.replace('\'', '"').formatted(values);
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Returns the system property that lets Kafka read both files. */
  public String allowedUrls() {
    return "org.apache.kafka.sasl.oauthbearer.allowed.urls=file:" + token + ",file:" + keySet;
  }

  /** Returns broker settings to apply on top of those of {@link KafkaSecurity}. */
  public Map<String, String> brokerSettings() {
    String prefix = "listener.name.plaintext.oauthbearer.sasl.";
    return Map.of(
        "sasl.enabled.mechanisms",
        "PLAIN,OAUTHBEARER",
        prefix + "jaas.config",
        LOGIN + ";",
        prefix + "server.callback.handler.class",
        PACKAGE + "OAuthBearerValidatorCallbackHandler",
        "sasl.oauthbearer.jwks.endpoint.url",
        "file:" + keySet,
        "sasl.oauthbearer.expected.issuer",
        "test",
        "sasl.oauthbearer.expected.audience",
        "kafka");
  }

  /** Returns lines to append to a client file. */
  public List<String> clientLines() {
    return List.of(
        "sasl.mechanism=OAUTHBEARER",
        "sasl.jaas.config=" + LOGIN + ";",
        "sasl.login.callback.handler.class=" + PACKAGE + "OAuthBearerLoginCallbackHandler",
        "sasl.oauthbearer.token.endpoint.url=file:" + token);
  }
}
