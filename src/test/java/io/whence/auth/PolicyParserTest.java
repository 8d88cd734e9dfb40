package io.whence.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyParserTest {
  private static final String VALID =
      """
      grants:
        - principals: ["cert:cn=app, o=Example"]
          permissions: [reset]
          sources: [prod]
          topics: [orders.*, 007]
          groups: [no]
      # extra
      """;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void windowsFile_grantsExactlyWhatItLists(String charset) throws IOException {
    Grants grants =
        PolicyParser.parse(("\uFEFF" + VALID.replace("\n", "\r\n")).getBytes(charset))
            .entitlements(new Principal("cert:CN=app,O=Example", List.of(), 0), 0)
            .grants();

    assertThat(List.of("orders.eu", "orders", "ordersXeu", "my.orders.eu", "007", "7", "no"))
        .filteredOn(topic -> grants.allows(Permission.RESET, Resource.topic("prod", topic)))
        .containsExactly("orders.eu", "007");
    assertThat(Permission.values())
        .filteredOn(permission -> grants.allows(permission, Resource.group("prod", "no")))
        .containsExactly(Permission.LOOKUP, Permission.COMMIT, Permission.RESET);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      cert:cn   | cn          | line 2: principals: expected token:NAME
      cn=app    | app         | line 2: principals: expected a subject
      [reset]   | [rest]      | line 3: permissions: expected one of lookup, read-records
      [reset]   | []          | line 3: permissions: list at least one
      [prod]    | *           | line 4: undefined YAML alias
      [prod]    | prod, dr    | line 4: sources: expected a name
      [prod]    | a: secret   | line 4: invalid YAML
      orders.*  | a*b         | line 5: topics: expected a name
      groups    | group       | line 6: grants: unknown key
      groups    | topics      | line 6: grants: 'topics' appears twice
      '# extra' | tokens: {name: a, sha256: secret}                  | line 7: sha256: expected
      '# extra' | oidc: {issuer: "http://idp.invalid", audience: a}  | line 7: issuer: expected an https URL
      '# extra' | oidc: {issuer: "https://idp.invalid"}              | line 7: oidc: 'audience' is missing
      '# extra' | trusted-proxies: [localhost]                       | line 7: trusted-proxies: expected
      '# extra' | trusted-proxies: [127.0.0.1/33]                    | line 7: trusted-proxies: expected
      '# extra' | rate-limits: {requests-per-second: 0}              | line 7: requests-per-second: expected
      """)
  void error_namesItsLine(String from, String to, String message) {
    assertThatThrownBy(() -> PolicyParser.parse(VALID.replace(from, to).getBytes(UTF_8)))
        .isInstanceOf(InvalidPolicyException.class)
        .hasMessageStartingWith(message)
        .hasMessageNotContaining("secret");
  }

  @Test
  void documentedPolicies_parse() throws IOException {
    String example =
        Files.readString(Path.of("docs/security.md")).split("```yaml")[1].split("```")[0];
    Principal sre = new Principal("oidc:a", List.of("role:sre"), 0);
    Policy component =
        PolicyParser.parse(Files.readAllBytes(Path.of("k8s/components/access/policy.yaml")));

    assertThat(
            PolicyParser.parse(example.getBytes(UTF_8))
                .entitlements(sre, 0)
                .grants()
                .allowsAny(Permission.RESET))
        .isTrue();
    assertThat(component.entitlements(sre, 0).grants().allowsAny(Permission.LOOKUP)).isFalse();
  }
}
