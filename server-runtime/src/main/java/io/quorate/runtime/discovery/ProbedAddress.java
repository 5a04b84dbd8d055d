package io.quorate.runtime.discovery;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A discovered address, with the node that replies there.
 *
 * @param failure why there is no status; otherwise empty
 */
public record ProbedAddress(HostPort address, Optional<NodeStatus> status, String failure) {

  /** Requests the status at an address, with a timeout. */
  public interface StatusCall {
    Future<NodeStatus> status(HostPort address);
  }

  /** Calls all addresses in parallel. The future never fails. */
  public static Future<List<ProbedAddress>> probe(Stream<HostPort> addresses, StatusCall call) {
    return Future.all(addresses.distinct().map(address -> probeOne(address, call)).toList())
        .map(all -> all.<ProbedAddress>list());
  }

  private static Future<ProbedAddress> probeOne(HostPort address, StatusCall call) {
    return Future.succeededFuture(address)
        .compose(call::status)
        .map(status -> new ProbedAddress(address, Optional.of(status), ""))
        .otherwise(
            error -> new ProbedAddress(address, Optional.empty(), SourceAnswer.reason(error)));
  }

  /** Whether a node with this {@code cluster.name} replies. Releases up to 0.6.0 may state none. */
  public boolean mayBeOf(String clusterName) {
    return status
        .map(NodeStatus::getClusterName)
        .filter(name -> name.isEmpty() || name.equals(clusterName))
        .isPresent();
  }

  /** Describes the node for an operator. */
  public String state() {
    return status.map(ProbedAddress::describe).orElse("no reply: " + failure);
  }

  private static String describe(NodeStatus node) {
    String data =
        !node.getClusterId().isEmpty()
            ? "in cluster " + node.getClusterId()
            : node.getRecordedIncarnationsCount() > 0 ? "founding" : "empty";
    return "%s of \"%s\", %s".formatted(node.getNodeId(), node.getClusterName(), data);
  }
}
