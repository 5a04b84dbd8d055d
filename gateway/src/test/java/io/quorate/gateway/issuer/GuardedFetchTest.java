package io.quorate.gateway.issuer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The ways to an issuer on loopback: through a proxy, and by a further address. */
final class GuardedFetchTest {
  private static final Optional<Path> AUTHORITY = Optional.of(TestIssuer.file("issuer.pem"));

  private final Vertx vertx = Vertx.vertx();
  private final TestIssuer issuer = new TestIssuer(vertx);
  private final NetClient upstream = vertx.createNetClient();
  private final List<String> tunnels = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    join(vertx.close());
  }

  private static <T> T join(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().join();
  }

  private JsonObject keys(GuardedFetch fetch, String host) {
    return join(fetch.get("https://" + host + "/keys"));
  }

  /** The gateway can resolve no name, and the proxy connects every tunnel to the issuer. */
  private GuardedFetch throughProxy(String allowed) {
    HttpServer proxy =
        join(vertx.createHttpServer().requestHandler(this::tunnel).listen(0, "127.0.0.1"));
    Optional<HostPort> address = Optional.of(new HostPort("127.0.0.1", proxy.actualPort()));
    return new GuardedFetch(
        vertx,
        new IssuerAccess(Set.of(allowed), false, AUTHORITY, Optional.empty(), address),
        host -> {
          throw new UnknownHostException(host);
        });
  }

  private void tunnel(HttpServerRequest request) {
    tunnels.add(request.method() + " " + request.uri());
    request.pause();
    upstream
        .connect(URI.create(issuer.url()).getPort(), "127.0.0.1")
        .onSuccess(far ->
            request
                .toNetSocket()
                .onSuccess(near -> {
                  near.pipeTo(far);
                  far.pipeTo(near);
                }));
  }

  @Test
  void aProxyResolvesTheNameAndTunnelsTheConnection() {
    assertThat(keys(throughProxy(issuer.host()), issuer.host()).getJsonArray("keys")).hasSize(3);
    assertThat(tunnels).containsExactly("CONNECT " + issuer.host());
  }

  @Test
  void theAllowlistAppliesWithAProxy() {
    assertThatThrownBy(() -> keys(throughProxy("other.invalid"), issuer.host()))
        .hasMessageContaining("auth.issuer_hosts");
    assertThat(tunnels).isEmpty();
  }

  @Test
  void aProxyCannotSubstituteAnotherServer() {
    assertThatThrownBy(() -> keys(throughProxy("other.invalid"), "other.invalid"))
        .hasMessageContaining("SSL");
    assertThat(tunnels).containsExactly("CONNECT other.invalid:443");
    assertThat(issuer.requests).isEmpty();
  }

  @Test
  void furtherAddressesAreTried() {
    GuardedFetch fetch =
        new GuardedFetch(
            vertx,
            new IssuerAccess(
                Set.of(issuer.host()), true, AUTHORITY, Optional.empty(), Optional.empty()),
            host ->
                new InetAddress[] {
                  InetAddress.getByAddress(new byte[] {127, 0, 0, 2}),
                  InetAddress.getByAddress(new byte[] {127, 0, 0, 1})
                });
    assertThat(keys(fetch, issuer.host()).getJsonArray("keys")).hasSize(3);
  }

  @Test
  void anErrorDoesNotQuoteTheResponse() {
    issuer.answer = "eyJaToken";
    GuardedFetch fetch =
        new GuardedFetch(
            vertx,
            new IssuerAccess(
                Set.of(issuer.host()), true, AUTHORITY, Optional.empty(), Optional.empty()));
    assertThatThrownBy(() -> keys(fetch, issuer.host()))
        .hasMessageContaining("not JSON")
        .hasMessageNotContaining("eyJ");
  }
}
