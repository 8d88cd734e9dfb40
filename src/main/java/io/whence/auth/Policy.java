package io.whence.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A parsed policy file with its principals' rate limit state. Thread safety: thread-safe. */
public final class Policy {
  private static final int MAX_PRINCIPALS = 10_000;

  /** The credentials to accept. {@code tokens} is keyed by SHA-256. */
  record Identities(
      Map<HashCode, Principal> tokens, List<OidcSettings> issuers, TrustedProxies proxies) {}

  record Rate(NamePatterns principals, int perSecond) {}

  private record Bucket(String principal, int perSecond) {}

  /** What applies to one principal. {@code rateLimit} is null if it is unlimited. */
  public record Entitlements(Grants grants, @Nullable RateLimit rateLimit) {}

  private final Identities identities;
  private final Optional<ConsoleClient> consoleClient;
  private final List<Grant> grants;
  private final List<Rate> rates;
  private final List<String> warnings;
  private final Cache<Principal, Entitlements> byPrincipal =
      CacheBuilder.newBuilder().maximumSize(MAX_PRINCIPALS).build();

  /** Keyed by name, so that a renewed token keeps its bucket. */
  private final Cache<Bucket, RateLimit> buckets =
      CacheBuilder.newBuilder().maximumSize(MAX_PRINCIPALS).build();

  Policy(
      Identities identities,
      Optional<ConsoleClient> consoleClient,
      List<Grant> grants,
      List<Rate> rates,
      List<String> warnings) {
    this.identities = identities;
    this.consoleClient = consoleClient;
    this.grants = List.copyOf(grants);
    this.rates = List.copyOf(rates);
    this.warnings = List.copyOf(warnings);
  }

  /** Returns the valid entries that are probably mistakes, each with its position in the file. */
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
    // Unlike computeIfAbsent, a hit waits for no lock.
    Entitlements cached = byPrincipal.getIfPresent(principal);
    return cached != null
        ? cached
        : byPrincipal.asMap().computeIfAbsent(principal, key -> select(key, nowNanos));
  }

  private Entitlements select(Principal principal, long nowNanos) {
    return new Entitlements(
        new Grants(grants.stream().filter(grant -> principal.matches(grant.principals()))),
        rates.stream()
            .filter(rate -> principal.matches(rate.principals()))
            .findFirst()
            .map(rate -> new Bucket(principal.name(), rate.perSecond()))
            .map(
                key ->
                    buckets
                        .asMap()
                        .computeIfAbsent(key, unused -> new RateLimit(key.perSecond(), nowNanos)))
            .orElse(null));
  }
}
