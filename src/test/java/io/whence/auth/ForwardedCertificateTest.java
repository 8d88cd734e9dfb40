package io.whence.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.ManualClock;
import io.whence.testkit.Policies;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwardedCertificateTest {
  private final Authenticator authenticator =
      new Authenticator(
          Policies.parse(
              "trusted-proxies: [127.0.0.6, 127.1.0.0/17, '::1']\ngrants: []".getBytes(UTF_8)),
          new ManualClock(0),
          Runnable::run);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      127.0.0.6   | By=spiffe://m/whence;Hash=ab;Subject="";URI=spiffe://m/app | spiffe://m/app
      127.1.127.9 | Hash=ab;Subject="cn=app, O=A\\, B";URI=                    | cert:CN=app,O=A\\, B
      ::1         | URI=spiffe://m/admin,Hash=ab;URI=spiffe://m/app            | spiffe://m/app
      127.0.0.6   | URI=spiffe://m/admin,Hash=ab                               | anonymous
      127.0.0.6   | URI=spiffe://m/admin;URI=spiffe://m/app                    | anonymous
      127.0.0.6   | URI=token:root                                             | anonymous
      127.0.0.6   | ''                                                         | anonymous
      127.0.0.1   | URI=spiffe://m/admin                                       | anonymous
      127.1.128.0 | URI=spiffe://m/admin                                       | anonymous
      127.0.0.6   | URI=spiffe://m/admin;X=",Subject="";URI=spiffe://m/app     | rejected
      127.0.0.6   | Subject="not a name";URI=spiffe://m/app                    | spiffe://m/app
      127.0.0.6   | Subject="not a name"                                       | rejected
      """)
  void certificateHeaderFromTrustedProxy_authenticatesClientUsingLastHeaderEntry(
      String address, String header, String expected) {
    Credentials credentials = new Credentials("", header, null, new InetSocketAddress(address, 1));
    assertThat(
            authenticator
                .authenticate(credentials)
                .thenApply(Principal::name)
                .exceptionally(e -> "rejected"))
        .isCompletedWithValue(expected);
  }

  /**
   * Envoy forwards these attributes by name, whereas the JDK prints them as an OID and a DER value
   * when the client connects directly.
   */
  @ParameterizedTest
  @CsvSource({
    "x500UniqueIdentifier, 2.5.4.45",
    "postalCode, 2.5.4.17",
    "title, 2.5.4.12",
    "SN, 2.5.4.4",
    "GN, 2.5.4.42",
    "organizationIdentifier, 2.5.4.97"
  })
  void certificateSubject_matchesPolicyWhetherAttributesUseNamesOrOids(String name, String oid) {
    List<String> spellings = List.of(name + "=ab,O=X", oid + "=#0c026162,O=X");
    for (String granted : spellings) {
      String yaml =
          "grants: {principals: 'cert:%s', permissions: lookup, sources: a, topics: a}"
              .formatted(granted);
      Policy policy = Policies.parse(yaml.getBytes(UTF_8));
      assertThat(spellings).allMatch(subject -> isGranted(policy, subject));
      assertThat(isGranted(policy, name + "=ac,O=X")).isFalse();
    }
  }

  private static boolean isGranted(Policy policy, String subject) {
    Principal client = CertificateIdentity.fromForwardedHeader("Subject=\"" + subject + "\"");
    return policy.entitlements(client, 0).grants().allowsAny(Permission.LOOKUP);
  }
}
