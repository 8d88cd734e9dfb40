package io.whence.auth;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Derives a principal from a client certificate that the TLS handshake or a proxy has verified. */
public final class CertificateIdentity {
  private static final Integer URI_SAN = 6;

  /**
   * Matches one {@code key=value} or {@code key="value"} pair in Envoy's {@code
   * x-forwarded-client-cert} header, and the separator after the pair.
   */
  private static final Pattern PAIR =
      Pattern.compile(" *+(\\w++)=(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|([^\",;]*+))([,;]|\\z)");

  private CertificateIdentity() {}

  /**
   * Returns the principal of the TLS session's client, or the anonymous principal if the client has
   * no readable certificate.
   */
  public static Principal of(@Nullable SSLSession session) {
    if (session == null) {
      return Principal.ANONYMOUS;
    }
    try {
      X509Certificate leaf = (X509Certificate) session.getPeerCertificates()[0];
      List<String> uris =
          Stream.ofNullable(leaf.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(name -> URI_SAN.equals(name.get(0)))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
      return principal(
          uris, leaf.getSubjectX500Principal().getName(), leaf.getNotAfter().getTime());
    } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
      return Principal.ANONYMOUS;
    }
  }

  /**
   * Parses {@code x-forwarded-client-cert}. Only the last element is used, because the proxy
   * appends it and the client can forge the earlier ones. Parsing is strict, so that a client
   * cannot hide the last element behind an unclosed quote.
   */
  static Principal fromForwardedHeader(String header) {
    List<String> uris = new ArrayList<>();
    String subject = "";
    Matcher pair = PAIR.matcher(header);
    for (int position = 0; position < header.length(); position = pair.end()) {
      if (!pair.region(position, header.length()).lookingAt()) {
        throw Authenticator.rejected("the x-forwarded-client-cert header is malformed");
      }
      String value = pair.group(2) != null ? pair.group(2) : pair.group(3);
      if (pair.group(4).equals(",")) {
        uris.clear();
        subject = "";
      } else if (pair.group(1).equalsIgnoreCase("URI")) {
        uris.add(value);
      } else if (pair.group(1).equalsIgnoreCase("Subject")) {
        subject = value;
      }
    }
    return principal(uris, subject, Principal.NEVER_EXPIRES);
  }

  private static Principal principal(List<String> uris, String subject, long expiresAtMs) {
    List<String> names = new ArrayList<>();
    // A SPIFFE certificate has exactly one URI.
    if (uris.size() == 1 && uris.get(0).startsWith("spiffe://")) {
      names.add(uris.get(0));
    }
    try {
      names.addAll(subject.isEmpty() ? List.of() : SubjectNames.of(subject));
    } catch (IllegalArgumentException e) {
      // An unparsable subject is tolerated if a SPIFFE ID already identifies the client.
      if (names.isEmpty()) {
        throw Authenticator.rejected(
            "the subject in x-forwarded-client-cert is not an RFC 2253 name");
      }
    }
    return names.isEmpty()
        ? Principal.ANONYMOUS
        : new Principal(names.get(0), names.subList(1, names.size()), expiresAtMs);
  }
}
