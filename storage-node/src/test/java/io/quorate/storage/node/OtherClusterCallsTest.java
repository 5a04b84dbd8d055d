package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.ClusterIds;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.link.Relays;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.ServiceMethod;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node rejects the servers and tokens of an earlier cluster with the same name and secret. */
@SlowTest
@Tag(Suite.START)
final class OtherClusterCallsTest {
  private static CatalogView earlier;
  private static TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) {
    try (TestCluster first = new TestCluster(directory.resolve("first"), "dev", 1, 1)) {
      first.startAndAwaitReady();
      earlier = first.catalog("n1");
    }
    cluster = new TestCluster(directory.resolve("second"), "dev", 1, 1);
    cluster.startAndAwaitReady();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyInternalCallIsRejected(boolean statesItsCluster) throws IllegalAccessException {
    Map<String, String> headers =
        Map.of(ClusterIds.HEADER, statesItsCluster ? earlier.getCluster().getClusterId() : "");
    String own = cluster.status("n1").getClusterId();
    List<Method<Buffer, Buffer>> methods = internalMethods();
    assertThat(methods).hasSizeGreaterThan(30);

    for (Method<Buffer, Buffer> method : methods) {
      Refused refused =
          assertThrows(Refused.class, () -> cluster.call("n1", method, Buffer.buffer(), headers));

      assertThat(refused.code()).as(method.fullName()).isEqualTo("unavailable");
      assertThat(refused.trailers).as(method.fullName()).containsEntry(ClusterIds.HEADER, own);
    }
  }

  @Test
  void theStatusShowsOnlyWhoTheNodeIs() {
    Map<String, String> headers = Map.of(ClusterIds.HEADER, earlier.getCluster().getClusterId());
    StatusRequest request = StatusRequest.newBuilder().setConfiguration(true).build();

    NodeStatus status = cluster.call("n1", Methods.NODE_STATUS, request, headers);

    assertThat(status.getClusterId()).isEqualTo(cluster.status("n1").getClusterId());
    assertThat(status.getReplicasList()).isEmpty();
    assertThat(status.getConfigurationMap()).isEmpty();
  }

  @Test
  void nothingIsRelayed() {
    Map<String, String> headers =
        Map.of(
            ClusterIds.HEADER,
            earlier.getCluster().getClusterId(),
            Relays.HEADER,
            cluster.addressOf("n1"));

    Refused refused =
        assertThrows(
            Refused.class,
            () ->
                cluster.call(
                    "n1", Methods.NODE_STATUS, StatusRequest.getDefaultInstance(), headers));

    assertThat(refused.trailers).containsKey(ClusterIds.HEADER);
  }

  @Test
  void aDirectClientsTokenIsRejected() {
    GetRequest get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();

    Refused refused =
        assertThrows(
            Refused.class,
            () -> cluster.call("n1", PublicMethods.KV_GET, get, Tokens.bearer(earlier, "reader")));

    assertThat(refused.code()).isEqualTo("unauthenticated");
  }

  /** With raw bytes as messages. The status and Raft's handshake have their own tests. */
  private static List<Method<Buffer, Buffer>> internalMethods() throws IllegalAccessException {
    ServiceMethod<Buffer, Buffer> raw = Methods.DATA_WRITE.client();
    List<Method<Buffer, Buffer>> methods = new ArrayList<>();
    for (Field field : Methods.class.getFields()) {
      if (field.get(null) instanceof Method<?, ?> method
          && method.fullName().startsWith("quorate.internal.")
          && !method.equals(Methods.NODE_STATUS)
          && !method.equals(Methods.RAFT_EXCHANGE)) {
        ServiceMethod<Buffer, Buffer> call =
            ServiceMethod.client(
                method.client().serviceName(),
                method.client().methodName(),
                raw.encoder(),
                raw.decoder());
        methods.add(new Method<>(call, call));
      }
    }
    return methods;
  }
}
