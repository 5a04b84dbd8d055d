package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.FakeNode;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A gateway serves only the cluster of its first catalog. */
final class OtherClusterTest {
  private final EdgeFixture edge = EdgeFixture.start();

  @AfterEach
  void stop() {
    edge.close();
  }

  @Test
  void callsAndStreamsStateTheCluster() throws InterruptedException {
    for (Method<?, ?> method :
        List.of(Methods.DATA_WRITE, Methods.DATA_EXCHANGE, Methods.CATALOG_LIST)) {
      Eventually.until(() -> put().status() < 300 && !stated(method).isEmpty());

      assertThat(stated(method)).containsOnly(TestCluster.ID);
    }
  }

  @Test
  void isNotReadyWhileAllNodesBelongToAnotherCluster() throws InterruptedException {
    reinstall("c-2");

    Eventually.until(() -> !edge.gateway().ready());
    assertThat(readyz(edge.port()))
        .contains("[-] cluster failed", "restart the gateway")
        .doesNotContain("127.0.0.1");
    assertThat(readyz(edge.gateway().metricsPort())).contains("127.0.0.1", "belongs to c-2");
    assertThat(put().status()).isEqualTo(503);
    assertThat(put().text()).contains("another cluster");

    reinstall("");

    Eventually.until(() -> edge.gateway().ready() && put().status() < 300);
  }

  private void reinstall(String clusterId) {
    for (FakeNode node : edge.cluster().nodes()) {
      node.kill();
      node.otherClusterId = clusterId;
      node.restart();
    }
  }

  private List<String> stated(Method<?, ?> method) {
    String path = "/" + method.fullName();
    return edge.cluster().nodes().stream()
        .filter(node -> node.statedClusters.containsKey(path))
        .map(node -> node.statedClusters.get(path))
        .toList();
  }

  private RawHttp.Answer put() {
    return RawHttp.once(edge.port(), "PUT", "/v1/kv/a", EdgeFixture.OWNER, new byte[1]);
  }

  private static String readyz(int port) {
    return RawHttp.once(port, "GET", "/readyz", null, null).text();
  }
}
