package io.whence.service.access;

import com.google.common.base.Ascii;
import io.whence.auth.CertificateIdentity;
import io.whence.auth.Permission;
import io.whence.auth.Policy;
import io.whence.auth.Principal;
import io.whence.auth.RateLimit;
import io.whence.auth.Resource;
import io.whence.commit.GroupOffsets;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.SourceCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks and audits the permissions of one call. A check uses only the name of a resource, so a
 * denial does not reveal whether the resource exists. Thread-safe.
 */
public final class CallAccess {
  /** The maximum length of client-supplied text in errors and audit events. */
  private static final int MAX_TEXT_LENGTH = 255;

  private record Check(Permission permission, Resource resource) {}

  private final AccessRequest request;
  private final @Nullable Principal principal;
  private final Policy.@Nullable Entitlements entitlements;
  private final AuditLog log;

  /** Caches the denials of this call, so that each distinct one is audited only once. */
  private final Map<Check, WhenceException> denials;

  /** The checks that a streaming call has passed. They are repeated after a policy change. */
  private final Set<Check> passedChecks;

  /** The groups read by this call that have offsets for topics that the caller may not see. */
  private final Set<Resource> partlyHiddenGroups;

  /**
   * Creates an instance. {@code principal} and {@code entitlements} (the principal's permissions
   * and rate limit) are null if the server has no access policy.
   */
  CallAccess(
      AccessRequest request,
      @Nullable Principal principal,
      Policy.@Nullable Entitlements entitlements,
      AuditLog log) {
    this.request = request;
    this.principal = principal;
    this.entitlements = entitlements;
    this.log = log;
    // Without a policy, no resource is denied or hidden.
    denials = entitlements == null ? Map.of() : new ConcurrentHashMap<>();
    partlyHiddenGroups = entitlements == null ? Set.of() : ConcurrentHashMap.newKeySet();
    passedChecks =
        request.kind() == AccessRequest.Kind.STREAM ? ConcurrentHashMap.newKeySet() : Set.of();
  }

  /**
   * Takes a permit from the principal's rate limit. Returns 0 on success, or else the nanoseconds
   * to wait before a retry.
   */
  public long throttle(LongSupplier nanoClock) {
    RateLimit limit = entitlements == null ? null : entitlements.rateLimit();
    return limit == null ? 0 : limit.tryAcquire(nanoClock.getAsLong());
  }

  /**
   * Returns a catalog of the sources that the caller may see, each wrapped in a {@link SourceView}.
   * Without a policy, sources are wrapped only for admin calls, whose changes must be audited.
   */
  public SourceCatalog view(SourceCatalog catalog) {
    if (!isRestricted() && request.permission() != Permission.ADMIN) {
      return catalog;
    }
    List<LogSource> visible = new ArrayList<>();
    for (LogSource source : catalog.all()) {
      if (allows(Permission.LOOKUP, Resource.source(source.name()))) {
        visible.add(new SourceView(source, this));
      }
    }
    if (visible.isEmpty() && isRestricted()) {
      throw permissionDenied("any source of this server");
    }
    return new SourceCatalog(visible);
  }

  public GroupOffsets view(String source, GroupOffsets offsets, BrokerWait wait) {
    return isRestricted() || request.kind() == AccessRequest.Kind.MUTATION
        ? new GroupOffsetsView(source, offsets, this, wait)
        : offsets;
  }

  /** Throws {@code ACCESS_DENIED}, and audits it, unless the permission is granted. */
  public void require(Permission permission, Resource resource) {
    WhenceException denial = check(permission, resource);
    if (denial != null) {
      throw denial;
    }
  }

  /** Requires the operation's permission on a group and on topics of the same source. */
  public void requireGroupAndTopics(String source, String group, Stream<String> topics) {
    if (isRestricted()) {
      require(request.permission(), Resource.group(source, group));
      topics.forEach(topic -> require(request.permission(), Resource.topic(source, topic)));
    }
  }

  /**
   * Rejects an operation on a whole group if the group has offsets for topics that the caller may
   * not see. The call must already have read the group's offsets, because hidden topics are
   * detected during that read.
   */
  public void requireNoHiddenOffsets(String source, String group) {
    if (partlyHiddenGroups.contains(Resource.group(source, group))) {
      throw permissionDenied("some topics of " + describe(Resource.group(source, group)));
    }
  }

  /**
   * Repeats every check that a running stream has passed so far. The checks use this instance's
   * permissions, which reflect the current policy and credentials.
   */
  public void repeatChecksOf(CallAccess streamAccess) {
    if (!Objects.equals(entitlements, streamAccess.entitlements)) {
      streamAccess.passedChecks.forEach(check -> require(check.permission(), check.resource()));
    }
  }

  /** Starts an audit event about a resource. */
  public AuditLog.Event audit(String event, Resource target) {
    return audit(event).with("source", target.source()).with(target.type().label(), target.name());
  }

  private AuditLog.Event audit(String event) {
    return log.new Event()
        .with("event", event)
        .with("principal", principalName())
        .with("address", request.address().get())
        .with("rpc", request.rpc())
        .with("request_id", shorten(request.requestId()));
  }

  Permission permission() {
    return request.permission();
  }

  boolean isRestricted() {
    return entitlements != null;
  }

  boolean allows(Permission permission, Resource resource) {
    return entitlements == null || entitlements.grants().allows(permission, resource);
  }

  boolean allowsAny(Permission permission) {
    return entitlements == null || entitlements.grants().allowsAny(permission);
  }

  boolean isAnonymous() {
    return Principal.ANONYMOUS.equals(principal);
  }

  public boolean canSeeAll(Resource.Type type, String source) {
    return entitlements == null || entitlements.grants().allowsLookupOnAll(type, source);
  }

  /**
   * Replaces the warnings with a generic one unless the caller may see all topics and groups,
   * because a warning can name any of them.
   */
  List<String> redact(String source, List<String> warnings) {
    return warnings.isEmpty()
            || (canSeeAll(Resource.Type.TOPIC, source) && canSeeAll(Resource.Type.GROUP, source))
        ? warnings
        : List.of(
            "results may be incomplete; the details require 'lookup' on all topics and groups");
  }

  void markOffsetsHidden(String source, String group) {
    partlyHiddenGroups.add(Resource.group(source, group));
  }

  /**
   * Returns null if the permission is granted. Otherwise audits the denial and returns its error.
   */
  @Nullable WhenceException check(Permission permission, Resource resource) {
    if (!allows(permission, resource)) {
      return denials.computeIfAbsent(
          new Check(permission, resource),
          key ->
              permissionDenied(
                  permission,
                  describe(resource),
                  "source",
                  shorten(resource.source()),
                  resource.type().label(),
                  shorten(resource.name())));
    }
    if (request.kind() == AccessRequest.Kind.STREAM) {
      passedChecks.add(new Check(permission, resource));
    }
    return null;
  }

  WhenceException permissionDenied(String target) {
    return permissionDenied(request.permission(), target);
  }

  WhenceException permissionDenied(Permission permission, String target, String... metadata) {
    return auditDenial(
        WhenceException.of(
            ErrorReason.ACCESS_DENIED,
            denialMessage(permission, target),
            Stream.concat(Stream.of("permission", permission.label()), Stream.of(metadata))
                .toArray()));
  }

  String denialMessage(Permission permission, String target) {
    return "'%s' has no '%s' permission on %s; ask the operator for a grant%s"
        .formatted(principalName(), permission.label(), target, denialHint());
  }

  private String denialHint() {
    return principal == null || principal.denialHint().isEmpty()
        ? ""
        : " (" + principal.denialHint() + ")";
  }

  /** Audits a denial and returns it. */
  WhenceException auditDenial(WhenceException error) {
    log.writeDenial(
        principalName(),
        () -> {
          AuditLog.Event event = audit("denial").with("reason", error.reason().name());
          new TreeMap<>(error.metadata()).forEach(event::with);
          return event.with("message", error.getMessage());
        });
    return error;
  }

  String principalName() {
    return (principal != null ? principal : CertificateIdentity.of(request.credentials().tls()))
        .name();
  }

  static String describe(Resource resource) {
    String source = "source '" + shorten(resource.source()) + "'";
    return resource.type() == Resource.Type.SOURCE
        ? source
        : resource.type().label() + " '" + shorten(resource.name()) + "' of " + source;
  }

  private static String shorten(String text) {
    return Ascii.truncate(text, MAX_TEXT_LENGTH, "...");
  }
}
