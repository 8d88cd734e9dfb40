package io.whence.auth;

import com.google.common.hash.HashCode;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/**
 * Passes JWTs to jose4j, off the calling thread, and maps their claims to principals. Thread
 * safety: thread-safe.
 */
final class OidcTokens {
  private static final String[] ALGORITHMS = {
    "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"
  };

  /** Applies to {@code nbf}. {@link Authenticator} enforces expiry without any allowance. */
  private static final int CLOCK_SKEW_SECONDS = 30;

  private final OidcSettings settings;
  private final InstantSource clock;
  private final Executor executor;
  private final IssuerKeys issuer;

  OidcTokens(OidcSettings settings, InstantSource clock, Executor executor) {
    this.settings = settings;
    this.clock = clock;
    this.executor = executor;
    issuer = new IssuerKeys(settings.issuer(), clock, executor);
  }

  /** Completes immediately for a cached token. An unknown key triggers one refresh of the keys. */
  CompletableFuture<Principal> verify(String token, HashCode hash) {
    return issuer
        .current()
        .thenCompose(keys -> verify(token, hash, keys))
        .exceptionallyCompose(
            failure ->
                failure.getCause() instanceof UnknownKey
                    ? issuer.refresh().thenCompose(keys -> verify(token, hash, keys))
                    : CompletableFuture.failedFuture(failure))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(clientError(failure)));
  }

  private CompletableFuture<Principal> verify(String token, HashCode hash, IssuerKeys.KeySet keys) {
    Principal cached = keys.verified().find(hash);
    return cached != null
        ? CompletableFuture.completedFuture(cached)
        : CompletableFuture.supplyAsync(
            () -> keys.verified().get(hash, () -> process(token, keys)), executor);
  }

  private Principal process(String token, IssuerKeys.KeySet keys) {
    try {
      return principal(
          new JwtConsumerBuilder()
              .setVerificationKeyResolver(new JwksVerificationKeyResolver(keys.keys()))
              .setJwsAlgorithmConstraints(ConstraintType.PERMIT, ALGORITHMS)
              .setExpectedIssuer(settings.issuer())
              .setExpectedAudience(settings.audience())
              .setRequireExpirationTime()
              .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
              .setEvaluationTime(NumericDate.fromMilliseconds(clock.millis()))
              .build()
              .processToClaims(token));
    } catch (InvalidJwtException e) {
      // The exception quotes the token, so it must not be logged or chained.
      if (e.getCause() instanceof UnresolvableKeyException
          || e.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)) {
        throw new UnknownKey();
      }
      throw Authenticator.rejected("the token " + problem(e));
    } catch (MalformedClaimException e) {
      throw Authenticator.rejected("the token has a malformed claim");
    }
  }

  private static String problem(InvalidJwtException e) {
    if (e.hasExpired()) {
      return "has expired; obtain a new one";
    }
    if (e.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
      return "is from another issuer";
    }
    if (e.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)) {
      return "is for another audience";
    }
    return e.hasErrorCode(ErrorCodes.NOT_YET_VALID)
        ? "is not valid yet"
        : "is not a signed JWT with iss, aud and exp claims";
  }

  private Principal principal(JwtClaims claims) throws MalformedClaimException {
    if (!(claim(claims.getClaimsMap(), settings.nameClaim()) instanceof String name)
        || name.isEmpty()) {
      throw Authenticator.rejected("the token has no '" + settings.nameClaim() + "' claim");
    }
    Object value = claim(claims.getClaimsMap(), settings.rolesClaim());
    Stream<?> roles = value instanceof List<?> list ? list.stream() : Stream.ofNullable(value);
    return new Principal(
        "oidc:" + name,
        roles.filter(String.class::isInstance).map(role -> "role:" + role).toList(),
        claims.getExpirationTime().getValueInMillis());
  }

  /** Finds a claim by its exact name, or by a path such as {@code realm_access.roles}. */
  private static @Nullable Object claim(Map<?, ?> claims, String name) {
    String[] path = name.split("\\.", 2);
    return !claims.containsKey(name)
            && path.length == 2
            && claims.get(path[0]) instanceof Map<?, ?> nested
        ? claim(nested, path[1])
        : claims.get(name);
  }

  private static Throwable clientError(Throwable failure) {
    if (failure.getCause() instanceof UnknownKey) {
      return Authenticator.rejected("the token is not signed by a key of the configured issuer");
    }
    return failure.getCause() instanceof RejectedExecutionException
        ? WhenceException.of(
            ErrorReason.OVERLOADED, "too many tokens are awaiting verification; retry later")
        : failure;
  }

  private static final class UnknownKey extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownKey() {
      super(null, null, false, false);
    }
  }
}
