package io.whence.auth;

import com.google.common.cache.Cache;
import com.google.common.hash.HashCode;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jboss.logging.Logger;
import org.jose4j.http.Get;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * Caches an OIDC issuer's signing keys, which are downloaded through OIDC discovery or read from a
 * file. At most one download runs at a time. Verifying a token that is signed with a cached key
 * does not wait for a download. Thread-safe.
 */
final class IssuerKeys {
  private static final Logger LOG = Logger.getLogger("io.whence.access");
  private static final long REFRESH_MS = TimeUnit.MINUTES.toMillis(5);
  private static final long RETRY_MS = TimeUnit.SECONDS.toMillis(30);
  private static final long MAX_AGE_MS = TimeUnit.HOURS.toMillis(1);

  /**
   * The minimum time between downloads. Without it, every token with an unknown key ID would cause
   * a request to the issuer.
   */
  private static final long MIN_INTERVAL_MS = 2_000;

  private static final int TIMEOUT_MS = 3_000;

  /**
   * The result of one key download. {@code verified} caches the principals of the tokens that were
   * verified with these keys, keyed by the token's SHA-256 hash.
   */
  record KeySet(
      String json, List<JsonWebKey> keys, long fetchedAtMs, Cache<HashCode, Principal> verified) {}

  private record Download(long startedAtMs, CompletableFuture<KeySet> result) {}

  private final String issuer;
  private final @Nullable Path file;
  private final InstantSource clock;
  private final Executor executor;
  private final AtomicReference<@Nullable Download> lastDownload = new AtomicReference<>();
  private volatile @Nullable KeySet cached;

  /** The cause of the latest download's failure, or empty if it succeeded. */
  private volatile String lastDownloadError = "";

  IssuerKeys(OidcSettings settings, InstantSource clock, Executor executor) {
    this.issuer = settings.issuer();
    this.file = settings.keysFile();
    this.clock = clock;
    this.executor = executor;
  }

  CompletableFuture<KeySet> current() {
    KeySet keys = cached;
    if (keys == null || clock.millis() - keys.fetchedAtMs() > MAX_AGE_MS) {
      return refresh();
    }
    if (clock.millis() - keys.fetchedAtMs() > REFRESH_MS) {
      var unused = refresh();
    }
    return CompletableFuture.completedFuture(keys);
  }

  boolean hasVerified(HashCode tokenHash) {
    KeySet keys = cached;
    return keys != null && keys.verified().getIfPresent(tokenHash) != null;
  }

  boolean isFailing() {
    return !lastDownloadError.isEmpty();
  }

  /**
   * Starts a refresh if one is due. This is called periodically, so that the keys and {@link
   * #isFailing} stay up to date even when no tokens arrive. If the keys come from OIDC discovery,
   * the issuer is not contacted until a client first presents one of its tokens.
   */
  void refreshIfDue() {
    Download latest = lastDownload.get();
    long intervalMs = isFailing() ? RETRY_MS : REFRESH_MS;
    if (file != null || (latest != null && clock.millis() - latest.startedAtMs() >= intervalMs)) {
      var unused = refresh();
    }
  }

  /**
   * Starts a download. If the previous download is still running or started very recently, returns
   * its result instead.
   */
  CompletableFuture<KeySet> refresh() {
    Download latest = lastDownload.get();
    long nowMs = clock.millis();
    if (latest != null
        && (!latest.result().isDone()
            || Math.abs(nowMs - latest.startedAtMs()) < MIN_INTERVAL_MS)) {
      return latest.result();
    }
    CompletableFuture<KeySet> result = new CompletableFuture<>();
    if (!lastDownload.compareAndSet(latest, new Download(nowMs, result))) {
      return refresh();
    }
    try {
      return result.completeAsync(this::download, executor);
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(e);
      return result;
    }
  }

  private KeySet download() {
    try {
      String json = file == null ? discover() : KeysFile.read(file);
      KeySet previous = cached;
      Cache<HashCode, Principal> verified =
          previous != null && previous.json().equals(json)
              ? previous.verified()
              : HeapShare.PRINCIPALS
                  .<HashCode, Principal>cache(2, (token, principal) -> principal.heapBytes())
                  .build();
      KeySet keys =
          new KeySet(json, new JsonWebKeySet(json).getJsonWebKeys(), clock.millis(), verified);
      cached = keys;
      if (isFailing()) {
        LOG.infof("OIDC signing keys are available again: issuer=%s", issuer);
      }
      lastDownloadError = "";
      return keys;
    } catch (IOException | JoseException | RuntimeException e) {
      String cause = file == null ? e.toString() : file + ": " + e.getMessage();
      if (!cause.equals(lastDownloadError)) {
        LOG.warnf("cannot fetch OIDC signing keys: issuer=%s error=%s", issuer, cause);
      }
      lastDownloadError = cause;
      throw WhenceException.of(
          ErrorReason.NOT_READY,
          "cannot verify the token because the OIDC issuer's keys are unavailable; retry later");
    }
  }

  private String discover() throws IOException, JoseException {
    Map<String, Object> discovery =
        JsonUtil.parseJson(get(issuer.replaceAll("/$", "") + "/.well-known/openid-configuration"));
    if (!issuer.equals(discovery.get("issuer"))) {
      throw new IOException("the discovery document names the issuer " + discovery.get("issuer"));
    }
    return get(OidcSettings.requireSecureUrl(String.valueOf(discovery.get("jwks_uri"))));
  }

  private static String get(String url) throws IOException {
    Get http = new Get();
    http.setConnectTimeout(TIMEOUT_MS);
    http.setReadTimeout(TIMEOUT_MS);
    http.setRetries(0);
    return http.get(url).getBody();
  }
}
