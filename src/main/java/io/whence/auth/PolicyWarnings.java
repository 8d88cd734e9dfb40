package io.whence.auth;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds entries of a valid policy that are probably mistakes, because they have no effect or grant
 * unusually broad access.
 */
final class PolicyWarnings {
  /**
   * The placeholder hash from the documentation, and the hashes of an empty token with and without
   * a trailing newline.
   */
  private static final Set<String> PLACEHOLDER_HASHES =
      Set.of("0".repeat(64), sha256(""), sha256("\n"));

  private static final String LIST_SYNTAX_HINT = "this is one name; write several as [a, b]";

  private final List<String> warnings = new ArrayList<>();
  private final Policy.Identities identities;
  private final List<YamlValue> grants;

  private PolicyWarnings(Policy.Identities identities, List<YamlValue> grants) {
    this.identities = identities;
    this.grants = grants;
  }

  static List<String> find(YamlValue root, Policy.Identities identities) {
    PolicyWarnings checks = new PolicyWarnings(identities, root.items("grants"));
    checks.checkTokens(root.items("tokens"));
    checks.checkKeysFiles(root.items("oidc"));
    root.items("trusted-proxies").forEach(checks::checkProxy);
    checks.grants.forEach(checks::checkGrant);
    checks.checkRateLimits(root.items("rate-limits"));
    return checks.warnings;
  }

  private void checkTokens(List<YamlValue> tokens) {
    NamePatterns grantedPrincipals =
        new NamePatterns(
            grants.stream().flatMap(grant -> textValues(grant, "principals")).toList());
    for (YamlValue token : tokens) {
      YamlValue name = token.required("name");
      YamlValue hash = token.required("sha256");
      warnIf(!grantedPrincipals.matches("token:" + name.text()), name, "no grant names this token");
      warnIf(
          PLACEHOLDER_HASHES.stream().anyMatch(hash.text()::equalsIgnoreCase),
          hash,
          "this is a placeholder or the hash of an empty token; hash the real token");
    }
  }

  /**
   * Checks that each OIDC issuer's keys file is readable. An unreadable file is only a warning,
   * because a policy is often validated on a machine other than the server.
   */
  private void checkKeysFiles(List<YamlValue> issuers) {
    for (int i = 0; i < issuers.size(); i++) {
      Path file = identities.issuers().get(i).keysFile();
      try {
        if (file != null) {
          KeysFile.read(file);
        }
      } catch (IOException e) {
        warnings.add(issuers.get(i).required("keys-file").warning(String.valueOf(e.getMessage())));
      }
    }
  }

  private void checkProxy(YamlValue proxy) {
    warnIf(
        proxy.text().matches("[\\p{XDigit}.:]+/0+|(cert:|spiffe://)\\*"),
        proxy,
        "every such client can claim any certificate identity; list only the proxies");
  }

  private void checkGrant(YamlValue grant) {
    grant.items("principals").forEach(this::checkPrincipal);
    grant.items("permissions").forEach(permission -> checkPermission(grant, permission));
    for (YamlValue source : grant.items("sources")) {
      warnIf(
          !source.text().matches("([a-z0-9][a-z0-9-]*)?\\*?"),
          source,
          "no source can match; source names contain only a-z, 0-9 and -");
    }
    for (String key : List.of("topics", "groups")) {
      for (YamlValue name : grant.items(key)) {
        warnIf(
            name.text().equals(".*"),
            name,
            "patterns are not regular expressions; write \"*\" to match every name");
        warnIf(
            name.text().endsWith("-.*") || name.text().endsWith("_.*"),
            name,
            "patterns are not regular expressions; remove the dot before the *");
        warnIf(name.text().contains(", "), name, LIST_SYNTAX_HINT);
        warnIf(
            name.text().matches(".*[\u00A0\u2018\u2019\u201C\u201D].*"),
            name,
            "a curly quote or non-breaking space is part of this name; retype it");
      }
    }
  }

  private void checkPermission(YamlValue grant, YamlValue permission) {
    String label = permission.text();
    if (label.equals("commit") || label.equals("reset")) {
      // These permissions are needed on both a group and a topic. Two separate grants may provide
      // them, so check all grants.
      for (String key : List.of("topics", "groups")) {
        warnIf(
            grants.stream()
                .filter(other -> !other.items(key).isEmpty())
                .flatMap(other -> textValues(other, "permissions"))
                .noneMatch(other -> other.equals(label) || other.equals("reset")),
            permission,
            "'" + label + "' needs both topics and groups, but no grant gives it any " + key);
      }
    } else if (label.equals("read-records") || label.equals("write")) {
      warnIf(
          grant.items("topics").isEmpty(),
          permission,
          "'" + label + "' applies to topics, but this grant lists none");
    }
    warnIf(
        !label.equals("lookup") && textValues(grant, "principals").anyMatch("anonymous"::equals),
        permission,
        "clients without credentials get '" + label + "'");
  }

  private void checkPrincipal(YamlValue principal) {
    String name = principal.text();
    if (name.matches(".*, *(anonymous|(token|oidc|role|cert|spiffe)[:@].*)")) {
      warnings.add(principal.warning(LIST_SYNTAX_HINT));
    } else if (name.startsWith("token:")) {
      NamePatterns pattern = new NamePatterns(List.of(name));
      warnIf(
          identities.tokens().values().stream().noneMatch(token -> token.matches(pattern)),
          principal,
          "no entry of 'tokens' has this name");
    } else if (name.startsWith("oidc") || name.startsWith("role")) {
      String qualifier = name.substring("oidc".length(), name.indexOf(':'));
      warnIf(
          identities.issuers().stream().noneMatch(issuer -> issuer.qualifier().equals(qualifier)),
          principal,
          qualifier.isEmpty()
              ? "'oidc' has no issuer without a name; add one, or write oidc@ISSUER: or role@ISSUER:"
              : "no issuer in 'oidc' has this name");
    } else {
      warnIf(
          name.matches("cert:(.*(?<!\\\\), .*|(cn|ou?|dc)=.*)\\*"),
          principal,
          "a subject prefix is compared as written; use upper-case keys and no space after commas");
    }
  }

  private void checkRateLimits(List<YamlValue> limits) {
    List<String> earlierPrincipals = new ArrayList<>();
    for (YamlValue limit : limits) {
      NamePatterns earlierPatterns = new NamePatterns(earlierPrincipals);
      for (YamlValue principal : limit.items("principals")) {
        checkPrincipal(principal);
        String name = PolicyParser.principal(principal);
        warnIf(
            earlierPatterns.matches(name),
            principal,
            "an earlier rate limit always matches first; move this one above it");
        earlierPrincipals.add(name);
      }
    }
  }

  private void warnIf(boolean condition, YamlValue value, String problem) {
    if (condition) {
      warnings.add(value.warning(problem));
    }
  }

  private static Stream<String> textValues(YamlValue entry, String key) {
    return entry.items(key).stream().map(YamlValue::text);
  }

  private static String sha256(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
  }
}
