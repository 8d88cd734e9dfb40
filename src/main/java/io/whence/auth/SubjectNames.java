package io.whence.auth;

import static java.util.Map.entry;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Converts certificate subjects to principal names. The methods throw {@link
 * IllegalArgumentException} for text that is not a distinguished name.
 */
final class SubjectNames {
  /**
   * The subject attributes that OpenSSL and Envoy print by name but that the RFC 2253 format prints
   * as an OID.
   */
  private static final Map<String, String> NAMES_BY_OID =
      Map.ofEntries(
          entry("2.5.4.4", "SN"),
          entry("2.5.4.5", "serialNumber"),
          entry("2.5.4.12", "title"),
          entry("2.5.4.13", "description"),
          entry("2.5.4.15", "businessCategory"),
          entry("2.5.4.16", "postalAddress"),
          entry("2.5.4.17", "postalCode"),
          entry("2.5.4.18", "postOfficeBox"),
          entry("2.5.4.20", "telephoneNumber"),
          entry("2.5.4.41", "name"),
          entry("2.5.4.42", "GN"),
          entry("2.5.4.43", "initials"),
          entry("2.5.4.44", "generationQualifier"),
          entry("2.5.4.45", "x500UniqueIdentifier"),
          entry("2.5.4.46", "dnQualifier"),
          entry("2.5.4.65", "pseudonym"),
          entry("2.5.4.72", "role"),
          entry("2.5.4.97", "organizationIdentifier"),
          entry("1.2.840.113549.1.9.1", "emailAddress"),
          entry("1.2.840.113549.1.9.2", "unstructuredName"),
          entry("1.3.6.1.4.1.311.60.2.1.1", "jurisdictionL"),
          entry("1.3.6.1.4.1.311.60.2.1.2", "jurisdictionST"),
          entry("1.3.6.1.4.1.311.60.2.1.3", "jurisdictionC"));

  private static final Map<String, String> OIDS_BY_NAME =
      NAMES_BY_OID.entrySet().stream()
          .collect(
              Collectors.toUnmodifiableMap(
                  attribute -> attribute.getValue().toUpperCase(Locale.ROOT), Map.Entry::getKey));

  private SubjectNames() {}

  /**
   * Returns a canonical principal name, which does not depend on spacing, the case of attribute
   * keys or the ASN.1 type of strings.
   */
  static String normalized(String subject) {
    return normalized(new X500Principal(subject, OIDS_BY_NAME));
  }

  private static String normalized(X500Principal subject) {
    return "cert:" + subject.getName(X500Principal.RFC2253, NAMES_BY_OID);
  }

  /**
   * Returns the subject's principal names: first the RFC 2253 form, which appears in audit events,
   * and then the normalized form if it differs.
   */
  static List<String> of(String subject) {
    X500Principal parsed = new X500Principal(subject, OIDS_BY_NAME);
    return Stream.of("cert:" + parsed.getName(), normalized(parsed)).distinct().toList();
  }
}
