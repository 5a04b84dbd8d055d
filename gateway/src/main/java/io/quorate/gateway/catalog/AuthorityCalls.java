package io.quorate.gateway.catalog;

import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * Calls a storage node that has the key of the cluster's certificate authority. One per event loop.
 */
public record AuthorityCalls(CatalogSource catalogs, NodeClient nodes) {
  private static final long TIMEOUT_MS = 8_000;

  /** Tries the nodes in turn, so the request must be safe to repeat. */
  public <Q, R> Future<R> call(Method<Q, R> method, Q request) {
    CatalogView view = catalogs.current();
    FormatLevel.OPERATIONS.require(view, "registering machines");
    List<String> nodeIds = new ArrayList<>(Memberships.nodeIds(view));
    Collections.shuffle(nodeIds);
    return next(
        nodeIds.iterator(),
        method,
        request,
        ErrorCode.CONFLICT.error(
            "this cluster issues no certificates, because it was installed by hand; opt in with quorate init --adopt, or add a node with quorate cluster join-token"));
  }

  private <Q, R> Future<R> next(
      Iterator<String> nodeIds, Method<Q, R> method, Q request, Throwable otherwise) {
    if (!nodeIds.hasNext()) {
      return Future.failedFuture(otherwise);
    }
    return nodes
        .call(nodeIds.next(), method, request, TIMEOUT_MS)
        .recover(failure -> {
          ErrorCode code = Problems.codeOf(failure);
          if (code == ErrorCode.NOT_FOUND) {
            return next(nodeIds, method, request, otherwise);
          }
          return code.isTransient()
              ? next(
                  nodeIds,
                  method,
                  request,
                  ErrorCode.UNAVAILABLE.error(
                      "no storage node can issue certificates now; retry, or see quorate cluster health",
                      failure))
              : Future.failedFuture(failure);
        });
  }
}
