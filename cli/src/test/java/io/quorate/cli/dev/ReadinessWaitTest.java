package io.quorate.cli.dev;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadinessWaitTest {
  @Test
  void aRemovedNodeIsNotReportedAsAFailure(@TempDir Path directory) throws Exception {
    HttpServer node = serve(503, "[-] member: removed from the cluster");
    HttpServer gateway = serve(200, "ok");
    List<String> said = new ArrayList<>();
    try {
      Topology topology =
          new Topology(1, List.of(service("n3", node)), service(Topology.GATEWAY, gateway), false);
      new ReadinessWait(new DevLayout(directory), said::add)
          .await(topology, RunningCluster.NOTHING, Map.of(), Duration.ofSeconds(30));
    } finally {
      node.stop(0);
      gateway.stop(0);
    }

    assertThat(said).endsWith("ready without n3, which is decommissioned");
  }

  @Test
  void aNodeIsDecommissionedOnlyIfTheOthersAgree(@TempDir Path directory) throws Exception {
    HttpServer removed = serve(503, "[-] member: removed from the cluster");
    HttpServer ready = serve(200, "revision 9\nn1 meta\nn2\n");
    try {
      Topology topology =
          new Topology(
              1,
              List.of(service("n1", ready), service("n2", removed), service("n3", removed)),
              service(Topology.GATEWAY, ready),
              false);
      assertThat(new ReadinessWait(new DevLayout(directory), line -> {}).decommissioned(topology))
          .containsExactly("n3");
    } finally {
      removed.stop(0);
      ready.stop(0);
    }
  }

  private static Topology.Service service(String id, HttpServer server) {
    String address = "127.0.0.1:" + server.getAddress().getPort();
    return new Topology.Service(id, address, address);
  }

  private static HttpServer serve(int status, String text) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(text.getBytes(UTF_8));
          }
        });
    server.start();
    return server;
  }
}
