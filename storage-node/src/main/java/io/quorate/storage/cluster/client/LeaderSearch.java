package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.client.GrpcClientRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends one idempotent change to the leader of {@code meta}, for a command that has no catalog. It
 * learns further addresses from the nodes that are not the leader. It blocks, and is not
 * thread-safe.
 */
public final class LeaderSearch {
  private static final long TIMEOUT_MS = 5_000;
  private static final long PAUSE_MS = 500;

  private final Context context;
  private final PeerClient client;

  /** The nodes to try, in order, each with its last failure. */
  private final Map<HostPort, String> candidates = new LinkedHashMap<>();

  public LeaderSearch(Vertx vertx, PeerClient client, List<HostPort> seeds) {
    this.context = vertx.getOrCreateContext();
    this.client = client;
    seeds.forEach(this::add);
  }

  /**
   * Tries all nodes in rounds, until one commits the change or the time is over.
   *
   * @throws QuorateException the leader's rejection, or UNAVAILABLE if no node has acknowledged the
   *     change
   */
  public void submit(CatalogChange change, Duration retryFor) throws InterruptedException {
    long deadline = System.nanoTime() + retryFor.toNanos();
    do {
      for (HostPort node : List.copyOf(candidates.keySet())) {
        if (commits(node, change)) {
          return;
        }
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    } while (System.nanoTime() - deadline < 0);
    StringBuilder message =
        new StringBuilder(
            "no leader of meta has acknowledged the change; make sure that this node and a majority of meta are running, and retry");
    candidates.forEach((node, why) -> message.append("\n  ").append(node).append(": ").append(why));
    throw ErrorCode.UNAVAILABLE.error(message.toString());
  }

  private boolean commits(HostPort node, CatalogChange change) throws InterruptedException {
    try {
      var _ =
          await(
              () -> client.call(node.socketAddress(), Methods.CATALOG_CHANGE, change, TIMEOUT_MS));
      return true;
    } catch (ExecutionException e) {
      candidates.put(node, reason(e));
      if (e.getCause() instanceof QuorateException response) {
        if (!response.code().isTransient()) {
          throw response;
        }
        addMembersKnownTo(node);
      }
      return false;
    }
  }

  private void addMembersKnownTo(HostPort node) throws InterruptedException {
    try {
      CatalogView view =
          await(() ->
              client
                  .open(node.socketAddress(), Methods.CATALOG_WATCH)
                  .compose(LeaderSearch::firstView));
      List<String> members =
          Memberships.group(view, CatalogKeys.GROUP).stream()
              .flatMap(group -> group.getReplicasList().stream())
              .toList();
      view.getNodesList().stream()
          .filter(known -> members.contains(known.getNodeId()))
          .forEach(member -> add(HostPort.parse(member.getAddress())));
    } catch (ExecutionException e) {
      candidates.put(node, "it sent no catalog: " + reason(e));
    }
  }

  private static Future<CatalogView> firstView(
      GrpcClientRequest<WatchCatalogRequest, CatalogView> watch) {
    Promise<CatalogView> first = Promise.promise();
    watch
        .send(WatchCatalogRequest.getDefaultInstance())
        .onComplete(
            views -> views.exceptionHandler(first::tryFail).handler(first::tryComplete),
            first::tryFail);
    return first
        .future()
        .timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .onComplete(ended -> watch.cancel());
  }

  private void add(HostPort node) {
    candidates.putIfAbsent(node, "not tried");
  }

  private static String reason(ExecutionException failure) {
    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
    return Objects.toString(cause.getMessage(), cause.toString());
  }

  /** Runs a call on the event loop. The call must have a timeout. */
  private <R> R await(Supplier<Future<R>> call) throws InterruptedException, ExecutionException {
    CompletableFuture<R> result = new CompletableFuture<>();
    context.runOnContext(_ ->
        Future.succeededFuture()
            .compose(now -> call.get())
            .onComplete(result::complete, result::completeExceptionally));
    return result.get();
  }
}
