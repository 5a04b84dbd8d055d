package io.quorate.storage.service.status;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.settings.SoftwareVersion;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.platform.identity.NodeIdentity;
import io.vertx.grpc.server.GrpcServer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@code Node/Status} for servers outside this node's cluster. It says who this node is, and
 * nothing about its replicas, tenants or clock. Thread-safe.
 *
 * @param founding adds what other nodes need to know for the founding of a cluster
 */
public record IdentityService(
    Supplier<NodeIdentity> identity, Consumer<NodeStatus.Builder> founding) implements Service {

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveInline(server, Methods.NODE_STATUS, request -> status());
  }

  private NodeStatus status() {
    NodeStatus.Builder status = of(identity.get());
    founding.accept(status);
    return status.build();
  }

  /** The part of each status that identifies the node. */
  static NodeStatus.Builder of(NodeIdentity self) {
    return NodeStatus.newBuilder()
        .setNodeId(self.nodeId())
        .setVersion(SoftwareVersion.current())
        .setClusterName(self.clusterName())
        .setClusterId(self.clusterId())
        .setIncarnation(self.incarnation())
        .putAllRecordedIncarnations(self.peers());
  }
}
