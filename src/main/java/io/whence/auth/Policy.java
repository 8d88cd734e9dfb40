package io.whence.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import io.whence.model.HeapShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A parsed access control policy file, together with the rate limiter of each principal.
 * Thread-safe.
 */
public final class Policy {
  private static final int MAX_PRINCIPALS = 10_000;

  /**
   * The credentials that the server accepts. {@code tokens} is keyed by the SHA-256 hash of each
   * static token.
   */
  record Identities(
      Map<HashCode, Principal> tokens, List<OidcSettings> issuers, TrustedProxies proxies) {}

  /** A {@code rate-limits} entry: the requests per second allowed for each matching principal. */
  record RateLimitRule(NamePatterns principals, int perSecond) {}

  private record RateLimiterKey(String principal, int perSecond) {}

  /**
   * The grants and rate limit of one principal. {@code rateLimit} is null if the principal has no
   * limit.
   */
  public record Entitlements(Grants grants, @Nullable RateLimit rateLimit) {}

  private final Identities identities;
  private final Optional<ConsoleClient> consoleClient;
  private final List<Grant> grants;
  private final List<RateLimitRule> rateLimitRules;
  private final List<String> warnings;
  private final Cache<Principal, Entitlements> entitlementsByPrincipal =
      HeapShare.PRINCIPALS
          .<Principal, Entitlements>cache(2, (principal, rights) -> principal.heapBytes())
          .build();

  /**
   * Rate limiters are keyed by principal name, so that renewing a token does not reset its limit.
   */
  private final Cache<RateLimiterKey, RateLimit> rateLimiters =
      CacheBuilder.newBuilder().maximumSize(MAX_PRINCIPALS).build();

  Policy(
      Identities identities,
      Optional<ConsoleClient> consoleClient,
      List<Grant> grants,
      List<RateLimitRule> rateLimitRules,
      List<String> warnings) {
    this.identities = identities;
    this.consoleClient = consoleClient;
    this.grants = List.copyOf(grants);
    this.rateLimitRules = List.copyOf(rateLimitRules);
    this.warnings = List.copyOf(warnings);
  }

  /**
   * Returns warnings about entries that are valid but probably mistakes, each with its position in
   * the file.
   */
  public List<String> warnings() {
    return warnings;
  }

  public Optional<ConsoleClient> consoleClient() {
    return consoleClient;
  }

  Identities identities() {
    return identities;
  }

  public Entitlements entitlements(Principal principal, long nowNanos) {
    // Try getIfPresent first, because computeIfAbsent takes a lock even for a cached entry.
    Entitlements cached = entitlementsByPrincipal.getIfPresent(principal);
    return cached != null
        ? cached
        : entitlementsByPrincipal
            .asMap()
            .computeIfAbsent(principal, key -> computeEntitlements(key, nowNanos));
  }

  private Entitlements computeEntitlements(Principal principal, long nowNanos) {
    return new Entitlements(
        new Grants(grants.stream().filter(grant -> principal.matches(grant.principals()))),
        rateLimitRules.stream()
            .filter(rate -> principal.matches(rate.principals()))
            .findFirst()
            .map(rate -> new RateLimiterKey(principal.name(), rate.perSecond()))
            .map(
                key ->
                    rateLimiters
                        .asMap()
                        .computeIfAbsent(key, unused -> new RateLimit(key.perSecond(), nowNanos)))
            .orElse(null));
  }
}
