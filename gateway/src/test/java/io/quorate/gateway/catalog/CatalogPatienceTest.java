package io.quorate.gateway.catalog;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A read of the catalog waits as long as a get of a key. */
final class CatalogPatienceTest {
  private static final long PATIENCE_MS = 60_000;
  private static final Future<?> FOLLOWER = Future.failedFuture(ErrorCode.NOT_LEADER.error("no"));

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void allReadsWaitForASlowLeader() {
    CatalogClient client =
        client(
            PATIENCE_MS, (node, timeoutMs) -> node.equals("n1") ? in(1_200, timeoutMs) : FOLLOWER);

    await(
        client,
        catalog ->
            Future.all(
                List.of(
                    catalog.list("", "", 1),
                    catalog.user("acme", "ada"),
                    catalog.usage(2),
                    catalog.traffic(2),
                    catalog.autopilot(0),
                    catalog.dryRun(Actor.getDefaultInstance(), CatalogChange.newBuilder()))));
  }

  @Test
  void aReadWaitsForAnElection() {
    AtomicInteger calls = new AtomicInteger();

    await(
        client(
            PATIENCE_MS,
            (node, timeoutMs) -> calls.incrementAndGet() > 20 ? in(1, timeoutMs) : FOLLOWER),
        catalog -> catalog.list("", "", 1));
  }

  @Test
  void aSilentReplicaDoesNotUseUpTheTime() {
    await(
        client(
            PATIENCE_MS, (node, timeoutMs) -> in(node.equals("n1") ? PATIENCE_MS : 1, timeoutMs)),
        catalog -> catalog.list("", "", 1));
  }

  @Test
  void theWaitIsBounded() {
    CatalogClient client = client(200, (node, timeoutMs) -> FOLLOWER);

    assertThatThrownBy(() -> await(client, catalog -> catalog.list("", "", 1)))
        .hasMessageContaining("no storage node serves the catalog");
  }

  @Test
  void aReadWithoutALeaderBacksOffAndIsNotHedged() {
    List<Long> timeouts = new CopyOnWriteArrayList<>();
    CatalogClient client =
        client(
            1_500,
            (node, timeoutMs) -> {
              timeouts.add(timeoutMs);
              return FOLLOWER;
            });

    await(client, catalog -> catalog.list("", "", 1).otherwiseEmpty());

    assertThat(timeouts).containsOnly(1_500L).hasSizeLessThanOrEqualTo(18);
  }

  @Test
  void aReplicaThatFallsSilentDuringAnElectionIsHedged() {
    AtomicInteger calls = new AtomicInteger();

    await(
        client(
            PATIENCE_MS,
            (node, timeoutMs) ->
                calls.incrementAndGet() <= 3
                    ? FOLLOWER
                    : in(node.equals("n1") ? PATIENCE_MS : 1, timeoutMs)),
        catalog -> catalog.list("", "", 1));
  }

  @Test
  void aRecoveryDoesNotWaitForALeader() {
    await(client(PATIENCE_MS, (node, timeoutMs) -> FOLLOWER), CatalogClient::catchUp);
  }

  /** The reply of a node that takes this long. */
  private Future<?> in(long delayMs, long timeoutMs) {
    return vertx
        .timer(Math.min(delayMs, timeoutMs), MILLISECONDS)
        .compose(over ->
            delayMs <= timeoutMs
                ? Future.succeededFuture()
                : Future.failedFuture(ErrorCode.DEADLINE_EXCEEDED.error("too slow")));
  }

  private static CatalogClient client(long patienceMs, BiFunction<String, Long, Future<?>> reply) {
    GroupRecord.Builder meta =
        GroupRecord.newBuilder().setGroupId("meta").addAllReplicas(List.of("n1", "n2", "n3"));
    return new CatalogClient(
        new NodeClient() {
          @Override
          @SuppressWarnings("unchecked") // Only the lookup of a user reads its reply.
          public <Q, R> Future<R> call(
              String node, Method<Q, R> method, Q request, long timeoutMs) {
            return reply.apply(node, timeoutMs).map((R) UserRecord.getDefaultInstance());
          }
        },
        new TestCatalogs(CatalogView.newBuilder().addGroups(meta).build()),
        patienceMs);
  }

  /** Fails unless the request succeeds long before the client's patience ends. */
  private void await(CatalogClient client, Function<CatalogClient, Future<?>> request) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    vertx.runOnContext(now ->
        request
            .apply(client)
            .onComplete(reply -> done.complete(true), done::completeExceptionally));
    assertThat(done.orTimeout(10, TimeUnit.SECONDS).join()).isTrue();
  }
}
