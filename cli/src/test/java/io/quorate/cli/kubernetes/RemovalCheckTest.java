package io.quorate.cli.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The pods a and b remain, and c is removed. A pod without a placement replies with 404. */
final class RemovalCheckTest {
  private HttpServer pods;

  @BeforeEach
  void start() throws IOException {
    pods = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pods.start();
  }

  @AfterEach
  void stop() {
    pods.stop(0);
  }

  @Test
  void aPodWithReplicasStays() {
    serve("a", "revision 7\na g1 meta\nb g1\nc g1 meta\n");
    assertThatThrownBy(this::check)
        .hasMessageContaining("to 2, because c has replicas of g1, meta:");
  }

  @Test
  void aDrainedPodCanGoAlthoughOneCatalogIsOld() {
    serve("a", "revision 9\na g1\nb\nc g1\n");
    serve("b", "revision 10\na g1\nb g1\nc\n");
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @Test
  void aPodThatHasNeverJoinedCanGo() {
    serve("b", "revision 7\na g1\nb g1\n");
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @Test
  void withoutAPlacementNoPodCanGo() {
    serve("a", "a page of a proxy");
    assertThatThrownBy(this::check).hasMessageContaining("no node says whether c can be removed");
  }

  private void serve(String pod, String placement) {
    pods.createContext(
        "/" + pod,
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(placement.getBytes(UTF_8));
          }
        });
  }

  private void check() throws InterruptedException {
    String base = "http://127.0.0.1:" + pods.getAddress().getPort() + "/";
    new RemovalCheck(HttpClient.newHttpClient(), pod -> URI.create(base + pod))
        .require(List.of("a", "b"), List.of("c"));
  }
}
