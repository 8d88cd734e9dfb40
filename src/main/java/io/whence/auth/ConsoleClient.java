package io.whence.auth;

import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/**
 * The public OAuth client that the web console uses to sign users in. It holds no secret.
 * Immutable.
 *
 * @param scope the scopes to request, separated by spaces
 * @param audience the {@code audience} parameter of the authorization request, or empty
 * @param usesIdToken whether API calls carry the ID token instead of the access token
 * @param tokenEndpoint the URL to use instead of the token endpoint in the issuer's discovery
 *     document, or empty
 */
public record ConsoleClient(
    String issuer,
    String clientId,
    String scope,
    String audience,
    boolean usesIdToken,
    String tokenEndpoint) {
  private static final String EXPECTED_URL_DESCRIPTION = "an https URL, or http on loopback";

  /** Parses the {@code console} section of an issuer. */
  static ConsoleClient parse(YamlValue section, YamlValue issuer) {
    section.allowKeys("client-id", "scopes", "audience", "token", "token-endpoint");
    Stream<String> scopes =
        section.optional("scopes").isEmpty()
            ? Stream.of("profile", "email")
            : section.requiredItems("scopes").stream()
                .map(item -> item.text("[!-~]+", "one scope; write several as [a, b]"));
    return new ConsoleClient(
        issuer.parseWith(OidcSettings::requireSecureUrl, EXPECTED_URL_DESCRIPTION),
        section.required("client-id").text(),
        String.join(" ", Stream.concat(Stream.of("openid"), scopes).distinct().toList()),
        section.optional("audience").map(YamlValue::text).orElse(""),
        section
            .optional("token")
            .map(kind -> kind.text("access|id", "access or id").equals("id"))
            .orElse(false),
        section
            .optional("token-endpoint")
            .map(url -> url.parseWith(OidcSettings::requireSecureUrl, EXPECTED_URL_DESCRIPTION))
            .orElse(""));
  }

  /** Returns the origins that the browser contacts for discovery and tokens. */
  public List<String> origins() {
    return Stream.of(issuer, tokenEndpoint)
        .filter(url -> !url.isEmpty())
        .map(URI::create)
        .map(uri -> uri.getScheme() + "://" + uri.getRawAuthority())
        .distinct()
        .toList();
  }
}
