package io.quorate.gateway.upstream;

import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import java.util.Map;

/**
 * Calls storage nodes from one event loop, over that loop's one HTTP/2 connection per node. Every
 * call carries the gateway's own credential; no user's token travels this way.
 */
public interface NodeClient {

  /**
   * Makes a unary call.
   *
   * @param nodeId a node of the catalog
   * @return fails with a QuorateException: UNAVAILABLE when the request was certainly not sent,
   *     else OUTCOME_UNKNOWN; or the error that the node returned
   */
  <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs);

  /** Makes a call whose response is large and must not delay the responses to other calls. */
  default <Q, R> Future<R> callAside(
      String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    return call(nodeId, method, request, timeoutMs);
  }

  /** By node id, the relay of each node that runs, and that this gateway can't reach directly. */
  default Map<String, String> brokenLinks() {
    return Map.of();
  }
}
