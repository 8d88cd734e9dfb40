package io.whence.service.access;

import io.whence.auth.Authenticator;
import io.whence.auth.ConsoleClient;
import io.whence.auth.Principal;
import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import io.whence.source.LogSource;
import io.whence.source.SourceCatalog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authenticates and authorizes each call before it starts. Thread-safe; never blocks. */
public final class AccessControl {
  /**
   * Allows everything and audits nothing, for a service layer that runs in the client's own
   * process.
   */
  public static final AccessControl NONE = new AccessControl(null, false, AuditLog.NONE, () -> 0);

  private final @Nullable Supplier<Authenticator> authenticatorSupplier;
  private final boolean readOnly;
  private final AuditLog audit;
  private final LongSupplier nanoClock;

  /**
   * Creates an instance. {@code authenticatorSupplier} supplies the authenticator for the current
   * access policy. It is null if the server has no access policy.
   */
  public AccessControl(
      @Nullable Supplier<Authenticator> authenticatorSupplier,
      boolean readOnly,
      AuditLog audit,
      LongSupplier nanoClock) {
    this.authenticatorSupplier = authenticatorSupplier;
    this.readOnly = readOnly;
    this.audit = audit;
    this.nanoClock = nanoClock;
  }

  public boolean hasPolicy() {
    return authenticatorSupplier != null;
  }

  /**
   * Authenticates the caller, and requires the operation's permission on at least one resource. The
   * returned {@link CallAccess} then checks each resource that the call uses.
   */
  public CompletableFuture<CallAccess> authorize(AccessRequest request) {
    return authenticate(request).thenApply(access -> requireAnyPermission(request, access));
  }

  /** Authenticates the caller without requiring a permission. */
  public CompletableFuture<CallerRights> rights(AccessRequest request) {
    return authenticate(request).thenApply(access -> new CallerRights(access, readOnly));
  }

  /** Returns the OAuth client that the current policy defines for the web console. */
  public Optional<ConsoleClient> consoleClient() {
    return authenticatorSupplier == null
        ? Optional.empty()
        : authenticatorSupplier.get().policy().consoleClient();
  }

  private CompletableFuture<CallAccess> authenticate(AccessRequest request) {
    if (authenticatorSupplier == null) {
      return CompletableFuture.completedFuture(new CallAccess(request, null, null, audit));
    }
    Authenticator authenticator = authenticatorSupplier.get();
    return authenticator
        .authenticate(request.credentials())
        .exceptionallyCompose(failure -> auditAuthenticationFailure(request, failure))
        .thenApply(
            principal ->
                new CallAccess(
                    request,
                    principal,
                    authenticator.policy().entitlements(principal, nanoClock.getAsLong()),
                    audit));
  }

  /**
   * Authenticates a call from a peer (another node of the Whence cluster), even if the server has
   * no access policy. A failure is audited, and the error does not reveal whether the source
   * exists.
   */
  public PeerIdentity authenticatePeer(
      AccessRequest request, SourceCatalog catalog, String source, String token) {
    return catalog.all().stream()
        .filter(candidate -> candidate.name().equals(source))
        .findFirst()
        .flatMap(LogSource::cluster)
        .flatMap(
            cluster ->
                cluster
                    .authenticate(token)
                    .map(member -> new PeerIdentity(source, cluster, member)))
        .orElseThrow(
            () ->
                new CallAccess(request, Principal.ANONYMOUS, null, audit)
                    .auditDenial(
                        WhenceException.of(
                            ErrorReason.UNAUTHENTICATED,
                            "the peer service accepts only current members of the same cluster and source")));
  }

  /**
   * Returns the access control for calls from peers. It has no policy or audit log, because the
   * node that received the client's request has already authorized and audited it.
   */
  public AccessControl forPeers() {
    return new AccessControl(null, readOnly, AuditLog.NONE, nanoClock);
  }

  private CompletableFuture<Principal> auditAuthenticationFailure(
      AccessRequest request, Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return CompletableFuture.failedFuture(
        cause instanceof WhenceException whenceError
                && whenceError.reason() == ErrorReason.UNAUTHENTICATED
            ? new CallAccess(request, Principal.ANONYMOUS, null, audit).auditDenial(whenceError)
            : failure);
  }

  private CallAccess requireAnyPermission(AccessRequest request, CallAccess access) {
    checkReadOnly(request, access);
    if (access.allowsAny(request.permission())) {
      return access;
    }
    throw access.isAnonymous()
        ? access.auditDenial(
            WhenceException.of(
                ErrorReason.UNAUTHENTICATED,
                "this call requires a bearer token or a client certificate"))
        : access.permissionDenied("any resource");
  }

  private void checkReadOnly(AccessRequest request, CallAccess access) {
    if (readOnly && request.kind() == AccessRequest.Kind.MUTATION) {
      throw access.auditDenial(
          WhenceException.of(
              ErrorReason.ACCESS_DENIED,
              "this server is read-only; send changes to a server without --read-only"));
    }
  }
}
