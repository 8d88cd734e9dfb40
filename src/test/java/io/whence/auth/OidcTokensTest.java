package io.whence.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.WhenceException;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OidcIssuer;
import io.whence.testkit.TextCalls;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OidcTokensTest {
  private static final long MINUTE = 60_000;
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private OidcIssuer issuer;
  private Authenticator authenticator;

  @BeforeEach
  void start() throws Exception {
    issuer = new OidcIssuer();
    authenticator = new Authenticator(policy(issuer.policy()), clock, Runnable::run);
  }

  @AfterEach
  void stop() {
    issuer.close();
  }

  @Test
  void claims_becomeNameAndRoles() throws Exception {
    assertThat(verify(issuer.sign(claims()))).isEqualTo("oidc:alice [role:sre]");

    authenticator =
        authenticator.with(
            policy(issuer.policy().replace("}", ", name-claim: aud, roles-claim: realm.roles}")));
    assertThat(verify(with("realm", Map.of("roles", List.of("x", "y")))))
        .isEqualTo("oidc:whence [role:x, role:y]");
  }

  @Test
  void invalidTokens_areRejected() throws Exception {
    long now = clock.millis() / 1000;
    assertRejected(with("exp", now), "expired");
    assertRejected(with("exp", now - 3600), "expired");
    assertRejected(with("nbf", now + 45), "not valid yet");
    assertRejected(with("aud", "kafka"), "another audience");
    assertRejected(with("iss", issuer.url() + "/other"), "another issuer");
    for (String claim : List.of("exp", "aud", "iss", "sub")) {
      assertRejected(with(claim, null), claim);
      assertRejected(with(claim, Map.of()), "token");
    }
    String signature = with("sub", "bob").split("\\.")[2];
    assertRejected(issuer.unsigned("none", claims()) + ".", "signed");
    assertRejected(issuer.unsigned("RS256", claims()) + ".", "signed");
    assertRejected(issuer.unsigned("RS256", claims()) + "." + signature, "signed");
    assertRejected(issuer.unsigned("HS256", claims()) + "." + signature, "signed");
    assertRejected("a.b.c", "signed");
    assertThat(issuer.keyDownloads).hasValue(1);
  }

  @Test
  void rotation_acceptsTheNewKey_andDropsCachedTokensOfTheOld() throws Exception {
    String old = issuer.sign(claims());
    assertThat(verify(old)).startsWith("oidc:alice");
    issuer.rotateKey();
    clock.advance(2_000);

    assertThat(verify(issuer.sign(claims()))).startsWith("oidc:alice");
    assertRejected(old, "not signed by a key");
  }

  @Test
  void unreachableIssuer_leavesCachedKeysValidForAnHour() throws Exception {
    assertThat(verify(issuer.sign(claims()))).startsWith("oidc:alice");
    issuer.close();
    authenticator = authenticator.with(policy(issuer.policy()));

    clock.advance(59 * MINUTE);
    assertThat(verify(with("sub", "bob"))).startsWith("oidc:bob");
    clock.advance(2 * MINUTE);
    assertThat(verify(with("sub", "bob"))).startsWith("NOT_READY");
    assertThat(verify("secret-ci")).startsWith("token:ci");
  }

  @Test
  void fullVerifierQueue_isRetriable() throws Exception {
    AtomicBoolean full = new AtomicBoolean(true);
    authenticator =
        new Authenticator(
            policy(issuer.policy()),
            clock,
            task -> {
              if (full.get()) {
                throw new RejectedExecutionException();
              }
              task.run();
            });
    assertThat(verify(issuer.sign(claims()))).startsWith("OVERLOADED");
    full.set(false);
    clock.advance(2_000);
    assertThat(verify(issuer.sign(claims()))).startsWith("oidc:alice");
  }

  private void assertRejected(String token, String reason) {
    assertThat(verify(token)).startsWith("UNAUTHENTICATED").contains(reason).doesNotContain(token);
  }

  private Map<String, Object> claims() {
    return issuer.claims(clock.millis() + MINUTE);
  }

  private String with(String claim, Object value) throws GeneralSecurityException {
    Map<String, Object> claims = claims();
    claims.put(claim, value);
    return issuer.sign(claims);
  }

  private static Policy policy(String oidc) {
    return PolicyParser.parse((oidc + TextCalls.tokens("ci") + "grants: []").getBytes(UTF_8));
  }

  private String verify(String token) {
    try {
      Principal principal =
          authenticator.authenticate(new Credentials("bearer " + token, "", null, null)).join();
      return principal.name() + " " + principal.aliases();
    } catch (CompletionException e) {
      return ((WhenceException) e.getCause()).reason() + " " + e.getCause().getMessage();
    }
  }
}
