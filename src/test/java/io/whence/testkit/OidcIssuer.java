package io.whence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** An OIDC issuer on loopback. It signs with the JDK, independently of the library under test. */
public final class OidcIssuer implements AutoCloseable {
  /** Generating a key takes about a second, so issuers alternate between two. */
  private static final KeyPair[] FIRST_KEYS = new KeyPair[2];

  private static int issuers;

  public final AtomicInteger keyDownloads = new AtomicInteger();
  private final HttpServer server;
  private volatile KeyPair keys;

  public OidcIssuer() throws IOException, GeneralSecurityException {
    keys = nextFirstKey();
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    serve(
        "/.well-known/openid-configuration",
        () -> Map.of("issuer", url(), "jwks_uri", url() + "/keys"));
    serve(
        "/keys",
        () -> {
          keyDownloads.incrementAndGet();
          String modulus = base64(((RSAPublicKey) keys.getPublic()).getModulus().toByteArray());
          return Map.of(
              "keys", List.of(Map.of("kty", "RSA", "kid", keyId(), "n", modulus, "e", "AQAB")));
        });
    server.start();
  }

  private void serve(String path, Supplier<Map<String, ?>> body) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json(body.get()));
          }
        });
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns the policy section that trusts this issuer. */
  public String policy() {
    return "oidc: {issuer: '" + url() + "', audience: whence}\n";
  }

  public void rotateKey() throws GeneralSecurityException {
    keys = generateKey();
  }

  private static synchronized KeyPair nextFirstKey() throws GeneralSecurityException {
    int index = issuers++ % FIRST_KEYS.length;
    if (FIRST_KEYS[index] == null) {
      FIRST_KEYS[index] = generateKey();
    }
    return FIRST_KEYS[index];
  }

  private static KeyPair generateKey() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    return generator.generateKeyPair();
  }

  /** Returns valid, mutable claims for the subject {@code alice} with the role {@code sre}. */
  public Map<String, Object> claims(long expiresAtMs) {
    return new HashMap<>(
        Map.of(
            "iss",
            url(),
            "aud",
            "whence",
            "sub",
            "alice",
            "groups",
            List.of("sre"),
            "exp",
            expiresAtMs / 1000));
  }

  public String sign(Map<String, Object> claims) throws GeneralSecurityException {
    String body = unsigned("RS256", claims);
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(keys.getPrivate());
    signature.update(body.getBytes(UTF_8));
    return body + "." + base64(signature.sign());
  }

  public String unsigned(String algorithm, Map<String, Object> claims) {
    return base64(json(Map.of("alg", algorithm, "kid", keyId()))) + "." + base64(json(claims));
  }

  private String keyId() {
    return "key" + keys.getPublic().hashCode();
  }

  private static byte[] json(Map<String, ?> value) {
    return new Gson().toJson(value).getBytes(UTF_8);
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
