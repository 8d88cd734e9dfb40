package io.whence.auth;

import com.google.common.io.CharStreams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.lang.JoseException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Reads an OIDC issuer's signing keys from the file named by its {@code keys-file} setting. */
final class KeysFile {
  private static final String INVALID_FILE_MESSAGE =
      "expected a JWK set with a public key, as served at the issuer's jwks_uri";

  private KeysFile() {}

  /**
   * Returns the JSON of a JWK set with at least one public key. Error messages never include the
   * file's contents.
   */
  static String read(Path file) throws IOException {
    String json =
        CharStreams.toString(new UnicodeReader(new ByteArrayInputStream(PolicyParser.read(file))));
    try {
      if (new JsonWebKeySet(json)
          .getJsonWebKeys().stream().anyMatch(PublicJsonWebKey.class::isInstance)) {
        return json;
      }
    } catch (JoseException | ClassCastException e) {
      throw new IOException(INVALID_FILE_MESSAGE);
    }
    throw new IOException(INVALID_FILE_MESSAGE);
  }
}
