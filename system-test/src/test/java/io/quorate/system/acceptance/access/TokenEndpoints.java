package io.quorate.system.acceptance.access;

import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.NodeCalls;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.v1.GetRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Every endpoint that accepts access tokens: the gateways by HTTP, and the storage nodes by gRPC.
 */
final class TokenEndpoints implements AutoCloseable {
  private static final GetRequest GET =
      GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).build();

  private final NodeCalls calls = new NodeCalls("", Optional.empty());
  private final List<URI> gateways;
  private final List<String> nodes;

  TokenEndpoints(DevCluster cluster, URI... gateways) {
    this.gateways = List.of(gateways);
    this.nodes = cluster.nodeIds().stream().map(cluster::address).toList();
  }

  /** Where the token is taken for what it says. */
  List<String> accepting(String token) throws IOException {
    List<String> accepting = new ArrayList<>();
    for (URI gateway : gateways) {
      try (HttpConnection connection = HttpConnection.judged(gateway, 10_000)) {
        int status =
            connection
                .send("GET", "/v1/auth/whoami", new byte[0], "Authorization", "Bearer " + token)
                .status();
        if (status != 401) {
          accepting.add(gateway + " " + status);
        }
      }
    }
    for (String node : nodes) {
      GrpcStatus status = ask(node, token);
      if (status != GrpcStatus.UNAUTHENTICATED) {
        accepting.add(node + " " + status);
      }
    }
    return accepting;
  }

  /** How many they are. */
  int size() {
    return gateways.size() + nodes.size();
  }

  private GrpcStatus ask(String node, String token) {
    try {
      var _ =
          calls.call(node, PublicMethods.KV_GET, GET, Map.of("authorization", "Bearer " + token));
      return GrpcStatus.OK;
    } catch (Refused refused) {
      return refused.status;
    }
  }

  @Override
  public void close() {
    calls.close();
  }
}
