import java.net.InetAddress;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;

/** Runs mock-oauth2-server with a login page on a free loopback port, and prints the port. */
public final class Issuer {
  public static void main(String[] args) throws Exception {
    MockOAuth2Server server =
        new MockOAuth2Server(OAuth2Config.Companion.fromJson("{\"interactiveLogin\":true}"));
    server.start(InetAddress.getByName("127.0.0.1"), 0);
    System.out.println("issuer port " + server.baseUrl().port());
    Thread.currentThread().join();
  }
}
