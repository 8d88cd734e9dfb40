package io.whence.auth;

import com.google.common.hash.HashCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Parses the policy format described in docs/security.md. */
public final class PolicyParser {
  private static final int MAX_BYTES = 1 << 20;
  private static final String ISSUER_NAME_REGEX = "[\\w.-]+";
  private static final String NAME_PATTERN_HINT =
      "a name, a prefix that ends in *, or \"*\"; write several as [a, b]";
  private static final String NAME_REGEX = "[\\w.-]*\\*?";

  /** Group IDs may contain any character. */
  private static final String GROUP_REGEX = "[^*]*\\*?";

  private PolicyParser() {}

  /** Reads a policy file or a file referenced by a policy. Rejects files larger than 1 MiB. */
  public static byte[] read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException("not a readable file; check the path and its permissions");
    }
    if (Files.size(file) > MAX_BYTES) {
      throw new IOException("the file exceeds the limit of 1 MiB");
    }
    return Files.readAllBytes(file);
  }

  /**
   * Parses a policy, and throws {@link InvalidPolicyException} at the first error. Relative paths
   * are resolved against the directory of {@code file}.
   */
  public static Policy parse(byte[] yaml, Path file) {
    YamlValue root = YamlValue.parse(yaml);
    root.allowKeys("tokens", "oidc", "trusted-proxies", "grants", "rate-limits");
    root.required("grants");
    Policy.Identities identities =
        new Policy.Identities(
            tokens(root.items("tokens")),
            issuers(root, file),
            proxies(root.items("trusted-proxies")));
    return new Policy(
        identities,
        consoleClient(root),
        root.items("grants").stream().map(PolicyParser::grant).toList(),
        root.items("rate-limits").stream().map(PolicyParser::rateLimitRule).toList(),
        PolicyWarnings.find(root, identities));
  }

  private static Map<HashCode, Principal> tokens(List<YamlValue> entries) {
    Map<HashCode, Principal> tokens = new HashMap<>();
    for (YamlValue entry : entries) {
      entry.allowKeys("name", "sha256");
      String name = entry.required("name").text("[\\w.@-]+", "letters, digits and . _ @ -");
      YamlValue hash = entry.required("sha256");
      String hex = hash.text("\\p{XDigit}{64}", "the token's SHA-256 hash as 64 hex digits");
      Principal principal = new Principal("token:" + name, List.of(), Principal.NEVER_EXPIRES);
      if (tokens.put(HashCode.fromString(hex.toLowerCase(Locale.ROOT)), principal) != null) {
        throw hash.error("another token has the same hash");
      }
    }
    return tokens;
  }

  private static List<OidcSettings> issuers(YamlValue root, Path file) {
    List<OidcSettings> issuers = new ArrayList<>();
    if (root.optional("oidc").isEmpty()) {
      return issuers;
    }
    for (YamlValue entry : root.requiredItems("oidc")) {
      OidcSettings next = issuer(entry, file);
      if (issuers.stream().anyMatch(other -> other.issuer().equals(next.issuer()))) {
        throw entry.error("the issuer appears twice; list its audiences in one entry");
      }
      if (issuers.stream().anyMatch(other -> other.qualifier().equals(next.qualifier()))) {
        throw entry.error("give this issuer its own 'name', which keeps its principals separate");
      }
      issuers.add(next);
    }
    return issuers;
  }

  private static OidcSettings issuer(YamlValue entry, Path file) {
    entry.allowKeys(
        "name", "issuer", "audience", "name-claim", "roles-claim", "keys-file", "console");
    Path keysFile =
        entry
            .optional("keys-file")
            .map(path -> path.parseWith(file::resolveSibling, "a path"))
            .orElse(null);
    YamlValue issuer = entry.required("issuer");
    return new OidcSettings(
        entry
            .optional("name")
            .map(name -> "@" + name.text(ISSUER_NAME_REGEX, "letters, digits and . _ -"))
            .orElse(""),
        keysFile != null
            ? issuer.text()
            : issuer.parseWith(OidcSettings::requireSecureUrl, "an https URL, or http on loopback"),
        textValues(entry.requiredItems("audience")),
        entry.optional("name-claim").map(YamlValue::text).orElse("sub"),
        entry.optional("roles-claim").isPresent()
            ? textValues(entry.requiredItems("roles-claim"))
            : List.of("groups"),
        keysFile);
  }

  private static Optional<ConsoleClient> consoleClient(YamlValue root) {
    List<YamlValue> issuers =
        root.items("oidc").stream().filter(entry -> entry.optional("console").isPresent()).toList();
    if (issuers.size() > 1) {
      throw issuers.get(1).error("the console signs in with one issuer; remove this 'console'");
    }
    return issuers.stream()
        .findFirst()
        .map(entry -> ConsoleClient.parse(entry.required("console"), entry.required("issuer")));
  }

  private static List<String> textValues(List<YamlValue> items) {
    return items.stream().map(YamlValue::text).toList();
  }

  private static TrustedProxies proxies(List<YamlValue> entries) {
    List<TrustedProxies.Subnet> subnets = new ArrayList<>();
    List<String> certificates = new ArrayList<>();
    for (YamlValue entry : entries) {
      if (entry.text().matches("(cert|spiffe):.*")) {
        certificates.add(principal(entry));
      } else {
        subnets.add(
            entry.parseWith(
                TrustedProxies.Subnet::parse,
                "an IP address, a CIDR range, cert:SUBJECT or spiffe://ID"));
      }
    }
    return new TrustedProxies(subnets, new NamePatterns(certificates));
  }

  private static Grant grant(YamlValue entry) {
    entry.allowKeys("principals", "permissions", "sources", "topics", "groups");
    Set<Permission> permissions = EnumSet.noneOf(Permission.class);
    for (YamlValue item : entry.requiredItems("permissions")) {
      Stream.of(Permission.values()).filter(permission(item)::includes).forEach(permissions::add);
    }
    if (entry.items("topics").isEmpty() && entry.items("groups").isEmpty()) {
      throw entry.error("list 'topics', 'groups' or both");
    }
    return new Grant(
        principals(entry),
        permissions,
        patterns(entry.requiredItems("sources"), NAME_REGEX),
        patterns(entry.items("topics"), NAME_REGEX),
        patterns(entry.items("groups"), GROUP_REGEX));
  }

  private static Permission permission(YamlValue item) {
    List<String> labels = Stream.of(Permission.values()).map(Permission::label).toList();
    String label = item.text(String.join("|", labels), "one of " + String.join(", ", labels));
    return Permission.values()[labels.indexOf(label)];
  }

  private static Policy.RateLimitRule rateLimitRule(YamlValue entry) {
    entry.allowKeys("principals", "requests-per-second");
    String rate =
        entry
            .required("requests-per-second")
            .text("[1-9]\\d{0,6}", "a whole number from 1 to 9999999");
    return new Policy.RateLimitRule(principals(entry), Integer.parseInt(rate));
  }

  private static NamePatterns patterns(List<YamlValue> items, String regex) {
    return new NamePatterns(
        items.stream().map(item -> item.text(regex, NAME_PATTERN_HINT)).toList());
  }

  private static NamePatterns principals(YamlValue entry) {
    return new NamePatterns(
        entry.requiredItems("principals").stream().map(PolicyParser::principal).toList());
  }

  static String principal(YamlValue item) {
    String name =
        item.text(
            "anonymous|(token:|(oidc|role)(@"
                + ISSUER_NAME_REGEX
                + ")?:|cert:|spiffe://)(\\*|[^*]+\\*?)",
            "token:NAME, oidc:NAME, role:NAME, \"cert:SUBJECT\", spiffe://ID or anonymous, with * only at the end");
    return name.startsWith("cert:") && !name.endsWith("*")
        ? item.parseWith(
            text -> SubjectNames.normalized(text.substring("cert:".length())),
            "a subject such as \"cert:CN=billing,O=Example\"")
        : name;
  }
}
