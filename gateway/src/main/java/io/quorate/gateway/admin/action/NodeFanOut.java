package io.quorate.gateway.admin.action;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** Calls nodes in parallel under one short deadline, so that a dead node makes a result partial. */
public final class NodeFanOut {
  public static final long DEADLINE_MS = 700;

  private NodeFanOut() {}

  /** Calls all nodes in parallel, and returns by node id the replies that meet the deadline. */
  public static <Q, R> Future<SortedMap<String, R>> askAll(
      CatalogSource catalogs, NodeClient nodes, Method<Q, R> method, Q request) {
    return askEach(Memberships.nodeIds(catalogs.current()), nodes, method, nodeId -> request);
  }

  /** Like {@code askAll} for the given nodes, each with its own request. */
  public static <Q, R> Future<SortedMap<String, R>> askEach(
      List<String> nodeIds, NodeClient nodes, Method<Q, R> method, Function<String, Q> request) {
    return askUntil(nodeIds, nodes, method, request, replies -> false);
  }

  /** Like {@code askEach}, but waits for no further node once the replies are sufficient. */
  public static <Q, R> Future<SortedMap<String, R>> askUntil(
      List<String> nodeIds,
      NodeClient nodes,
      Method<Q, R> method,
      Function<String, Q> request,
      Predicate<Collection<R>> areSufficient) {
    Promise<SortedMap<String, R>> result = Promise.promise();
    SortedMap<String, R> replies = new TreeMap<>();
    List<Future<R>> pending = new ArrayList<>();
    for (String nodeId : nodeIds) {
      pending.add(
          nodes
              .call(nodeId, method, request.apply(nodeId), DEADLINE_MS)
              .timeout(DEADLINE_MS, TimeUnit.MILLISECONDS)
              .andThen(reply -> {
                if (reply.succeeded()) {
                  replies.put(nodeId, reply.result());
                  if (areSufficient.test(replies.values())) {
                    result.tryComplete(new TreeMap<>(replies));
                  }
                }
              }));
    }
    Future.join(pending).onComplete(ended -> result.tryComplete(replies));
    return result.future();
  }
}
