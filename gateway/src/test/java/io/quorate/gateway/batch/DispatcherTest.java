package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Int32Value;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.kv.Batches;
import io.quorate.gateway.lease.LeaseOperations;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CurrentRouting;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.health.HealthCheckResponse.ServingStatus;
import io.quorate.model.kv.KeyOperation;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.RequestId;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Batches and retries by the clock of a test. */
final class DispatcherTest {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final GatewayMetrics METRICS = new GatewayMetrics(new SimpleMeterRegistry());

  private final FakeLoop loop = new FakeLoop();
  private final FakeNodes nodes = new FakeNodes();
  private final FakeRouting routing = new FakeRouting();
  private final Dispatcher dispatcher = dispatcher(new BatchLimits(100, 1 << 20, 60, 1 << 19));

  private Dispatcher dispatcher(BatchLimits limits) {
    return dispatcher(routing, nodes, loop, limits);
  }

  private static Dispatcher dispatcher(
      FakeRouting routing, FakeNodes nodes, FakeLoop loop, BatchLimits limits) {
    return new Dispatcher(routing, nodes, loop, limits, METRICS, SlowLog.OFF, Traces.OFF);
  }

  @Test
  void whatArrivesTogetherLeavesTogether() {
    put("a");
    put("b");
    put("c");
    assertThat(nodes.calls).isEmpty();
    loop.run();
    assertThat(keys(nodes.last())).containsExactly("a", "b", "c");
  }

  @Test
  void oneFrameIsInFlightAndTheNextGathers() {
    put("a");
    loop.run();
    put("b");
    loop.run();
    put("c");
    loop.run();
    assertThat(nodes.calls).hasSize(1);
    nodes.last().written();
    loop.run();
    assertThat(nodes.calls).hasSize(2);
    assertThat(keys(nodes.last())).containsExactly("b", "c");
  }

  @Test
  void theQueueDepthShowsRequestsBehindAStalledFrame() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    GatewayMetrics metrics = new GatewayMetrics(registry);
    Dispatcher metered =
        new Dispatcher(
            routing, nodes, loop, BatchLimits.DEFAULTS, metrics, SlowLog.OFF, Traces.OFF);
    var depth = registry.get("quorate.gateway.queue.depth").tag("queue", "write_batch").gauge();
    put(metered, "a", 1);
    loop.run();
    put(metered, "b", 1);
    put(metered, "c", 1);
    loop.advance(100);
    assertThat(depth.value()).isEqualTo(2);
    loop.advance(2_000);
    assertThat(depth.value()).as("after their deadline").isZero();
  }

  @Test
  void theTimeInTheQueueIsReportedOnce() {
    GatewayMetrics metrics = new GatewayMetrics(new SimpleMeterRegistry());
    Dispatcher metered =
        new Dispatcher(
            routing, nodes, loop, BatchLimits.DEFAULTS, metrics, SlowLog.OFF, Traces.OFF);
    put(metered, "a", 1);
    loop.run();
    put(metered, "b", 1);
    put(metered, "c", 1);
    loop.advance(100);
    nodes.last().written();
    loop.advance(50);

    var wait = metrics.queueWaits().drain().get(nodes.last().nodeId()).getWaits(0);
    assertThat(wait.getTenantId()).isEqualTo(2);
    assertThat(wait.getNanos()).isBetween(200_000_000L, 300_000_000L);
    assertThat(metrics.queueWaits().drain()).isEmpty();
  }

  @Test
  void aScanInFlightHoldsUpNoGets() {
    long deadline = loop.nanoTime() + SECOND_NANOS;
    var scan =
        new ReadOperation.Scan(
            2, new int[] {0}, 1, 0, new byte[0], new byte[0], 10, 1_000, false, false);
    dispatcher.scan(routing.table().tenant(2).groupOf(0), scan, false, deadline);
    loop.run();
    get("a");
    get("b");
    loop.run();
    FakeNodes.Call gets = nodes.last();
    loop.advanceNanos(1_000_000);
    gets.absent(2);
    get("c");
    get("d");
    loop.run();
    assertThat(nodes.calls).as("the scan, and both frames of gets").hasSize(3);
  }

  @Test
  void aHintIsFollowedAtOnce() {
    Future<Outcome> a = put("a");
    loop.run();
    nodes.last().failed(ErrorCode.NOT_LEADER, "n3");
    loop.run();
    assertThat(nodes.last().nodeId()).isEqualTo("n3");
    nodes.last().written();
    assertThat(a.result()).isEqualTo(new Outcome.Written(7, 7, 1));
    put("b");
    loop.run();
    assertThat(nodes.last().nodeId()).isEqualTo("n3");
  }

  @Test
  void theBackoffStaysShortDuringAnElection() {
    put("a");
    loop.run();
    for (int attempts = 1; attempts <= 20; attempts++) {
      assertThat(nodes.calls).hasSize(attempts);
      nodes.last().failed(ErrorCode.NOT_LEADER, "");
      loop.advance(32);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_LEADER", "UNAVAILABLE"})
  void aWriteThatFindsNoLeaderNamesTheQuorum(ErrorCode ofLaterAttempts) {
    Future<Outcome> write = put("a");
    loop.run();
    for (int answered = 0, ms = 0; ms < 2_000; ms += 10) {
      while (answered < nodes.calls.size()) {
        ErrorCode code = answered == 0 ? ErrorCode.NOT_LEADER : ofLaterAttempts;
        nodes.calls.get(answered++).failed(code, "");
      }
      loop.advance(10);
    }

    assertThat(write.cause()).hasMessageContaining(" has no quorum");
  }

  @Test
  void hintsToADeadNodeAreNotFollowed() {
    put("a");
    loop.run();
    String dead = nodes.last().nodeId();
    nodes.last().lost(ErrorCode.UNAVAILABLE);
    loop.advance(200);
    FakeNodes.Call second = nodes.last();
    assertThat(second.nodeId()).isNotEqualTo(dead);
    second.failed(ErrorCode.NOT_LEADER, dead);
    loop.advance(200);
    assertThat(nodes.last().nodeId()).isNotIn(dead, second.nodeId());
  }

  @Test
  void retriedOperationsKeepTheirOrder() {
    put("a");
    put("b");
    loop.run();
    put("c");
    nodes.last().failed(ErrorCode.NOT_LEADER, "n2");
    loop.run();
    assertThat(keys(nodes.last())).containsExactly("a", "b", "c");
  }

  @Test
  void anUnknownOutcomeIsNeverRepeated() {
    Future<Outcome> a = put("a");
    loop.run();
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
    loop.advance(5_000);
    assertThat(code(a)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(nodes.calls).hasSize(1);
  }

  @Test
  void whatHasARequestIdIsSentAgain() {
    Future<Outcome> plain = put("a");
    Future<Outcome> signed = putOnce("b");
    loop.run();
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
    loop.advance(200);
    assertThat(code(plain)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(nodes.last().writes()).hasSize(1);
    assertThat(nodes.last().writes().get(0)).isInstanceOf(Operation.Idempotent.class);
    nodes.last().written();
    assertThat(signed.result()).isEqualTo(new Outcome.Written(7, 7, 1));
  }

  /** The second attempt did nothing for sure; of the first nobody knows. */
  @Test
  void whatWasSentInVainIsUnknownHoweverItEnds() {
    Future<Outcome> overdue = putOnce("a");
    loop.run();
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
    loop.advance(200);
    nodes.last().failed(ErrorCode.OVERLOADED, "n1");
    assertThat(code(overdue)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);

    Future<Outcome> refused = putOnce("b");
    loop.run();
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
    loop.advance(200);
    nodes.last().answer(new Reply.Results<>(List.of(new Outcome.Refused(ErrorCode.OVERLOADED))));
    assertThat(code(refused)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);

    for (ErrorCode early : List.of(ErrorCode.TENANT_SUSPENDED, ErrorCode.KEY_QUOTA_EXCEEDED)) {
      Future<Outcome> denied = putOnce(early.code());
      loop.run();
      nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
      loop.advance(200);
      nodes.last().answer(new Reply.Results<>(List.of(new Outcome.Refused(early))));
      assertThat(code(denied)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    Future<Outcome> late = putOnce("c");
    loop.run();
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
    loop.advance(1_100);
    assertThat(code(late)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
  }

  @Test
  void anInternalErrorOfAWriteIsUnknownToo() {
    Future<Outcome> a = put("a");
    loop.run();
    nodes.last().failed(ErrorCode.INTERNAL, "");
    assertThat(code(a)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
  }

  @Test
  void aBrokenAnswerIsUnknown() {
    Future<Outcome> a = put("a");
    Future<Outcome> b = put("b");
    loop.run();
    nodes.last().answer(new Reply.Results<>(List.of(new Outcome.Written(7, 7, 1))));
    assertThat(code(a)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(code(b)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
  }

  @Test
  void whatWasNotSentByItsDeadlineWasNotApplied() {
    put("a");
    loop.run();
    Future<Outcome> waiting = put("b");
    loop.advance(1_100);
    assertThat(code(waiting).fate()).isEqualTo(ErrorCode.Fate.NOT_APPLIED);
  }

  @Test
  void whatWasSentByItsDeadlineIsUnknownAndALateAnswerChangesNothing() {
    Future<Outcome> a = put("a");
    loop.run();
    loop.advance(1_100);
    assertThat(code(a)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    nodes.last().written();
    assertThat(code(a)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    put("b");
    loop.run();
    assertThat(keys(nodes.last())).containsExactly("b");
  }

  /** Else no deadline would count any more on this event loop. */
  @Test
  void whoseOperationEndsLateMayGoOnWithAnotherGroup() {
    List<Future<Outcome>> next = new ArrayList<>();
    for (int i = 1; i <= 2; i++) {
      routing.table = table("g" + i, i);
      int group = i + 2;
      put("late" + i)
          .onComplete(ended -> {
            routing.table = table("g" + group, group);
            next.add(put("next" + group));
          });
      loop.run();
    }
    loop.advance(1_100);
    assertThat(next).hasSize(2).noneMatch(Future::isComplete);
    loop.advance(1_100);
    assertThat(next).allMatch(Future::isComplete);
  }

  /** Leases are renewed by timers, which an exception would end for all tenants. */
  @Test
  void aLeaseOfATenantThatIsNotServedFailsItsFuture() {
    LeaseOperations leases = new LeaseOperations(dispatcher, () -> 1);
    long deadline = loop.nanoTime() + SECOND_NANOS;
    RequestKey key = new RequestKey(99, null, null);
    assertThat(
            List.of(
                leases.grant(key, new LeaseGrant(5_000, 0, null), deadline),
                leases.keepAlive(99, 1, deadline),
                leases.revoke(key, 1, deadline),
                leases.info(99, 1, 0, deadline)))
        .allMatch(Future::failed);
  }

  @Test
  void overloadGoesToTheCaller() {
    Future<Outcome> a = put("a");
    loop.run();
    nodes.last().failed(ErrorCode.OVERLOADED, "n1");
    loop.advance(5_000);
    assertThat(code(a)).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(nodes.calls).hasSize(1);
  }

  @Test
  void staleReadsStayWithTheReplicaThatServesUntilAProbeFindsABetterOne() {
    assertThat(staleReadServedBy("n3")).containsExactly("n1", "n2", "n3");
    assertThat(staleReadServedBy("n3")).containsExactly("n3");
    loop.advance(10_000);
    assertThat(staleReadServedBy("n3")).containsExactly("n3");
    nodes.probes.get("n1").complete(Int32Value.of(ServingStatus.SERVING_VALUE));
    assertThat(staleReadServedBy("n1")).containsExactly("n1");
  }

  @Test
  void staleReadsGoToTheNearestReplicaThatHasCaughtUpOrIsTooOldToSay() {
    assertThat(staleReadServedBy("n1")).containsExactly("n1");
    nodes.probes.get("n1").complete(Int32Value.of(ServingStatus.NOT_SERVING_VALUE));
    loop.advance(30);
    nodes.probes.get("n3").fail(ErrorCode.NOT_FOUND.error("no such service"));
    loop.advance(50);
    nodes.probes.get("n2").complete(Int32Value.of(ServingStatus.SERVING_VALUE));
    for (int i = 0; i < 3; i++) {
      assertThat(staleReadServedBy("n3")).containsExactly("n3");
    }
  }

  @Test
  void probesEndWithTheStaleReads() {
    assertThat(staleReadServedBy("n1")).containsExactly("n1");
    nodes.probes.clear();
    loop.advance(60_000);
    put("a");
    loop.run();
    assertThat(nodes.probes).isEmpty();
  }

  /** Returns the nodes that were called. */
  private List<String> staleReadServedBy(String survivor) {
    nodes.calls.clear();
    Future<ReadResult> read =
        dispatcher.get(2, bytes("a"), 0, false, true, loop.nanoTime() + SECOND_NANOS);
    loop.advance(20);
    for (int i = 0; i < 3 && !nodes.last().nodeId().equals(survivor); i++) {
      nodes.last().lost(ErrorCode.UNAVAILABLE);
      loop.advance(20);
    }
    nodes.last().found(1);
    assertThat(read.succeeded()).isTrue();
    return nodes.calls.stream().map(FakeNodes.Call::nodeId).toList();
  }

  @Test
  void aStaleEpochIsRoutedAnew() {
    Future<Outcome> a = put("a");
    loop.run();
    routing.table = table("g2", 2);
    nodes.last().answer(new Reply.Results<>(List.of(new Outcome.Refused(ErrorCode.STALE_EPOCH))));
    assertThat(routing.suspicions).isPositive();
    loop.advance(200);
    Operation again = nodes.last().writes().get(0);
    assertThat(again.epoch()).isEqualTo(2);
    assertThat(nodes.calls).hasSize(2);
    nodes.last().written();
    assertThat(a.succeeded()).isTrue();
  }

  @Test
  void aRemovedGroupIsDroppedWhenItsOperationsHaveEnded() {
    Future<Outcome> a = put("a");
    loop.run();
    String first = nodes.last().nodeId();
    nodes.last().failed(ErrorCode.NOT_LEADER, "n3");
    routing.table = RoutingTable.of(CatalogView.getDefaultInstance());
    loop.advance(1_100);
    assertThat(code(a)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    nodes.last().written();
    loop.advance(100);

    routing.table = table("g1", 1);
    put("b");
    loop.run();
    assertThat(nodes.last().nodeId())
        .as("its leader is not cached")
        .isEqualTo(first)
        .isNotEqualTo("n3");
  }

  /** The groups refuse it time and again: between two attempts it is in no queue that is swept. */
  @Test
  void whatIsRoutedAnewEndsByItsDeadlineToo() {
    for (int timeoutMs = 300; timeoutMs < 400; timeoutMs += 9) {
      long deadline = loop.nanoTime() + timeoutMs * 1_000_000L;
      Future<Outcome> write =
          dispatcher.write(
              WriteOrigin.of(2),
              new KeyOperation.Put(bytes("a"), bytes("v"), Condition.ALWAYS, Lifetime.FOREVER),
              deadline);
      while (loop.nanoTime() < deadline + 50_000_000) {
        loop.advance(1);
        if (!nodes.last().promise().future().isComplete()) {
          Outcome refused = new Outcome.Refused(ErrorCode.STALE_EPOCH);
          nodes.last().answer(new Reply.Results<>(List.of(refused)));
        }
      }
      assertThat(write.isComplete()).as("%d ms", timeoutMs).isTrue();
      assertThat(code(write).fate()).isEqualTo(ErrorCode.Fate.NOT_APPLIED);
    }
  }

  @Test
  void refusalsOfOtherKindsAreAnswers() {
    Future<Outcome> a = put("a");
    loop.run();
    Outcome refused = new Outcome.Refused(ErrorCode.INVALID_ARGUMENT);
    nodes.last().answer(new Reply.Results<>(List.of(refused)));
    assertThat(a.result()).isEqualTo(refused);
  }

  /** Or one tenant's large values would fail the gets of others that shared their frame. */
  @Test
  void whatAFullReplyHadNoRoomForIsAskedForAgain() {
    Future<ReadResult> a = get(2, "a");
    Future<ReadResult> b = get(3, "b");
    loop.run();
    nodes
        .last()
        .read(
            List.of(
                FakeNodes.value(1 << 20), new ReadResult.Refused(ErrorCode.OVERLOADED, "full")));
    loop.run();
    assertThat(a.succeeded()).isTrue();
    assertThat(b.isComplete()).isFalse();
    nodes.last().absent(1);
    assertThat(b.result()).isEqualTo(new ReadResult.Absent(7));
  }

  @Test
  void aTenantCanNotTakeItAll() {
    for (int i = 0; i < 60; i++) {
      put("k" + i);
    }
    assertThat(code(put("more"))).isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
    Future<Outcome> other = put(3, "theirs");
    assertThat(other.isComplete()).isFalse();
    loop.run();
    nodes.last().written();
    assertThat(put("again").isComplete()).isFalse();
  }

  @Test
  void largeWritesWaitForTheirTenantsOthersAndNobodyElseDoes() {
    Dispatcher small = dispatcher(new BatchLimits(100, 64 << 20, 100, 2 << 20));
    List<Future<Outcome>> uploads = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      uploads.add(put(small, "large" + i, 1 << 20));
    }
    Future<Outcome> other = put(small, "small", 1);
    List<String> written = new ArrayList<>();
    for (int frame = 0; frame < 16 && uploads.stream().anyMatch(u -> !u.isComplete()); frame++) {
      // Longer than a write may take that is in flight.
      loop.advance(700);
      written.addAll(keys(nodes.last()));
      nodes.last().written();
      loop.run();
      assertThat(other.succeeded()).isTrue();
    }
    assertThat(uploads).allMatch(Future::succeeded);
    assertThat(written).hasSize(17).startsWith("large0");
  }

  /** Small writes pass large ones that wait, but not within a batch if they are of one key. */
  @Test
  void writesOfABatchToOneKeyKeepTheirOrder() {
    Dispatcher dispatcher = dispatcher(BatchLimits.DEFAULTS);
    Future<List<Object>> batch =
        Batches.run(
            dispatcher,
            new RequestKey(2, null, null),
            List.of(write("x", 900_000), write("k", 200_000), write("k", 1), write("k", 2)),
            loop.nanoTime() + SECOND_NANOS);
    List<Integer> written = new ArrayList<>();
    for (int answered = 0; answered < 4 && !batch.isComplete(); answered++) {
      // Together longer than a write may take that is in flight.
      loop.advance(600);
      written.addAll(valueBytes(nodes.last()));
      nodes.last().written();
    }
    assertThat(written).containsExactly(900_000, 200_000, 1, 2);
    assertThat(batch.result()).allMatch(Outcome.Written.class::isInstance);
  }

  /** The handover ends after the first frame, which is full, and before the second. */
  @Test
  void writesOfABatchToOneKeyKeepTheirOrderAcrossAHandover() {
    Dispatcher wide = dispatcher(BatchLimits.DEFAULTS);
    IntStream.range(1, Limits.MAX_FRAME_OPERATIONS).forEach(i -> put(wide, "other" + i, 0));
    Future<List<Object>> batch =
        Batches.run(
            wide,
            new RequestKey(2, null, null),
            List.of(write("k", 1), write("k", 2), write("k", 3)),
            loop.nanoTime() + SECOND_NANOS);
    loop.run();
    Outcome stale = new Outcome.Refused(ErrorCode.STALE_EPOCH);
    nodes
        .last()
        .answer(new Reply.Results<>(Collections.nCopies(Limits.MAX_FRAME_OPERATIONS, stale)));

    List<Integer> written = new ArrayList<>();
    for (int elapsedMs = 0; elapsedMs < 500; elapsedMs++) {
      loop.advance(1);
      if (!nodes.last().promise().future().isComplete()) {
        written.addAll(valueBytes(nodes.last()));
        nodes.last().written();
      }
    }
    assertThat(written).filteredOn(bytes -> bytes > 0).containsExactly(1, 2, 3);
    assertThat(valueBytes(nodes.last())).as("the writes that waited").containsExactly(2, 3);
    assertThat(batch.result()).allMatch(Outcome.Written.class::isInstance);
  }

  @Test
  void writesOfABatchToOneKeyShareAFrame() {
    var _ =
        Batches.run(
            dispatcher,
            new RequestKey(2, null, null),
            List.of(write("k", 1), write("k", 2), write("k", 3)),
            loop.nanoTime() + SECOND_NANOS);
    loop.run();
    assertThat(valueBytes(nodes.last())).containsExactly(1, 2, 3);
  }

  /** The group may reject the older epoch and accept the newer one. */
  @Test
  void aWriteDoesNotShareTheFrameOfAPredecessorWithAnotherEpoch() {
    var _ = writeAfterAnother(SECOND_NANOS);
    loop.run();
    assertThat(valueBytes(nodes.last())).containsExactly(1);
  }

  @Test
  void aWriteThatWaitsForAFailedWriteToItsKeyIsNotSent() {
    Future<List<Object>> batch =
        Batches.run(
            dispatcher(BatchLimits.DEFAULTS),
            new RequestKey(2, null, null),
            List.of(write("x", 900_000), write("k", 200_000), write("k", 1)),
            loop.nanoTime() + SECOND_NANOS);
    loop.run();
    nodes.last().written();
    loop.advance(20);
    nodes.last().failed(ErrorCode.OVERLOADED, "");
    loop.advance(20);
    assertThat(nodes.calls).hasSize(2);
    assertThat((QuorateException) batch.result().get(2)).hasMessageContaining("not sent");
  }

  @Test
  void theWaitForASmallWriteToTheSameKeyCountsAgainstTheDeadline() {
    Future<Outcome> second = writeAfterAnother(SECOND_NANOS);
    loop.advance(600);
    nodes.last().written();
    loop.advance(460);

    assertThat(valueBytes(nodes.last())).containsExactly(2);
    assertThat(second.cause()).hasMessageContaining("did not respond in time");
  }

  @Test
  void aWriteIsNotSentIfItsPredecessorTookAllItsTime() {
    Future<Outcome> second = writeAfterAnother(SECOND_NANOS / 2);
    loop.advance(600);
    nodes.last().written();
    loop.advance(20);

    assertThat(nodes.calls).hasSize(1);
    assertThat(second.cause()).hasMessageContaining("not sent");
  }

  /** The writes have different epochs, so the second waits for the response to the first. */
  private Future<Outcome> writeAfterAnother(long timeoutNanos) {
    Future<Outcome> first = put(dispatcher, "k", 1);
    routing.table = table("g1", 2);
    return dispatcher.write(
        WriteOrigin.of(2).after(first),
        (KeyOperation.Write) write("k", 2),
        loop.nanoTime() + timeoutNanos);
  }

  private static KeyOperation write(String key, int valueBytes) {
    return new KeyOperation.Put(
        bytes(key), new byte[valueBytes], Condition.ALWAYS, Lifetime.FOREVER);
  }

  @Test
  void slowNodesGetFewerBytesAtATime() {
    int storedInAMillisecond = 2 << 10;
    Dispatcher dispatcher = dispatcher(BatchLimits.DEFAULTS);
    List<Future<Outcome>> uploads = new ArrayList<>();
    for (int i = 0; i < 32; i++) {
      uploads.add(put(dispatcher, "large" + i, 1 << 20));
    }
    for (int frame = 0; frame < 32 && uploads.stream().anyMatch(u -> !u.isComplete()); frame++) {
      loop.run();
      loop.advance(keys(nodes.last()).size() * (1L << 20) / storedInAMillisecond);
      nodes.last().written();
    }
    assertThat(uploads).allMatch(Future::succeeded);
  }

  @Test
  void aLargeValueIsSentAgainAfterAChangeOfLeaders() {
    Future<Outcome> upload = put(dispatcher, "large", 1 << 18);
    loop.run();
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
    loop.advance(100);
    nodes.last().written();
    assertThat(upload.succeeded()).isTrue();
  }

  @Test
  void largeWritesWaitForAMinuteAtMost() {
    Dispatcher dispatcher = dispatcher(BatchLimits.DEFAULTS);
    List<Future<Outcome>> uploads = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      uploads.add(
          dispatcher.write(
              WriteOrigin.of(2),
              new KeyOperation.Put(
                  bytes("large" + i), new byte[1 << 20], Condition.ALWAYS, Lifetime.FOREVER),
              loop.nanoTime() + 100 * SECOND_NANOS));
    }
    loop.advance(59_000);
    assertThat(uploads).noneMatch(Future::isComplete);
    loop.advance(1_100);
    assertThat(uploads.get(0).isComplete()).isFalse();
    assertThat(code(uploads.get(1))).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void aFullLaneRefuses() {
    for (int i = 0; i < 50; i++) {
      put(2, "a" + i);
      put(3, "b" + i);
    }
    assertThat(code(put(3, "more"))).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void whoHasLittleInAFullLaneDisplacesWhoHasMuch() {
    List<Future<Outcome>> many = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      many.add(put(2, "a" + i));
    }
    for (int i = 0; i < 40; i++) {
      put(3, "b" + i);
    }
    Future<Outcome> other = put(3, "b40");
    assertThat(other.isComplete()).isFalse();
    assertThat(code(many.get(59))).as("the newest").isEqualTo(ErrorCode.OVERLOADED);
    assertThat(many.get(58).isComplete()).isFalse();
  }

  @Test
  void tenantsTakeTurnsInAFrame() {
    Dispatcher wide = dispatcher(new BatchLimits(8_000, 64 << 20, 8_000, 64 << 20));
    long deadline = loop.nanoTime() + SECOND_NANOS;
    for (int i = 0; i < 5_000; i++) {
      wide.write(
          WriteOrigin.of(2),
          new KeyOperation.Put(bytes("a" + i), new byte[0], Condition.ALWAYS, Lifetime.FOREVER),
          deadline);
    }
    for (int i = 0; i < 3; i++) {
      wide.write(
          WriteOrigin.of(3),
          new KeyOperation.Put(bytes("b" + i), new byte[0], Condition.ALWAYS, Lifetime.FOREVER),
          deadline);
    }
    loop.run();
    List<String> sent = keys(nodes.last());
    assertThat(sent).hasSize(1_024).contains("b0", "b1", "b2");
    assertThat(sent.stream().filter(key -> key.startsWith("a")))
        .startsWith("a0", "a1", "a2")
        .endsWith("a1020");
  }

  /** Else they would share frames of 64 MiB with who reads a few bytes. */
  @Test
  void whoReadsMuchHoldsUpNobodyElse() {
    get("a");
    loop.run();
    nodes.last().found(1 << 20);
    for (int i = 0; i < 20; i++) {
      get("a" + i);
    }
    loop.run();
    assertThat(nodes.calls.subList(1, nodes.calls.size()))
        .as("a megabyte each, about")
        .extracting(call -> call.reads().size())
        .containsExactly(8, 8, 4);
    get(3, "b");
    loop.run();
    assertThat(nodes.last().reads()).extracting(read -> read.tenantId()).containsExactly(3);
  }

  @Test
  void whoReadLargeValuesOnceIsForgivenSoon() {
    get("a");
    loop.run();
    nodes.last().found(1 << 20);
    assertThat(dispatcher.usualValueBytes(2)).isEqualTo(1 << 17);
    for (int i = 0; i < 40; i++) {
      get("a" + i);
      loop.run();
      nodes.last().found(10);
    }
    assertThat(dispatcher.usualValueBytes(2)).isZero();
  }

  @Test
  void aBatchReadsNoMoreValuesThanItsAnswerHolds() {
    List<KeyOperation> gets = Collections.nCopies(100, new KeyOperation.Get(bytes("a")));
    Dispatcher wide = dispatcher(BatchLimits.DEFAULTS);
    Future<List<Object>> batch =
        Batches.run(wide, new RequestKey(2, null, null), gets, loop.nanoTime() + SECOND_NANOS);
    loop.run();
    int most = 0;
    for (int answered = 0; answered < nodes.calls.size(); answered++) {
      most =
          Math.max(
              most,
              nodes.calls.subList(answered, nodes.calls.size()).stream()
                  .mapToInt(call -> call.reads().size())
                  .sum());
      nodes.calls.get(answered).found(1 << 20);
      loop.advance(1);
    }
    assertThat(most).isBetween(1, 16);
    assertThat(batch.result()).hasSize(100);
    assertThat(batch.result()).filteredOn(ReadResult.Found.class::isInstance).hasSize(16);
  }

  @Test
  void framesAreBoundedInBytes() {
    Dispatcher wide = dispatcher(new BatchLimits(500, 64 << 20, 500, 64 << 20));
    for (int i = 0; i < 500; i++) {
      put(wide, "k" + i, 15_000);
    }
    loop.run();
    assertThat(nodes.last().writes().size()).isBetween(250, 280);
    assertThat(nodes.last().frame().length()).isLessThanOrEqualTo(5 << 20);
  }

  @Test
  void whateverHappensEachOperationEndsOnceAndTruly() {
    for (int seed = 0; seed < 300; seed++) {
      new Chaos(seed).run();
    }
  }

  /** Random answers to random writes; a write that was called not applied must not have been. */
  private static final class Chaos {
    private final int seed;
    private final SplittableRandom random;
    private final FakeLoop loop = new FakeLoop();
    private final FakeNodes nodes = new FakeNodes();
    private final Dispatcher dispatcher;
    private final List<String> applied = new ArrayList<>();
    private final List<Future<Outcome>> futures = new ArrayList<>();
    private int answered;

    Chaos(int seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.dispatcher =
          dispatcher(new FakeRouting(), nodes, loop, new BatchLimits(50, 1 << 20, 40, 1 << 20));
    }

    void run() {
      for (int step = 0; step < 200; step++) {
        if (random.nextInt(3) > 0) {
          String key = "k" + futures.size();
          futures.add(
              dispatcher.write(
                  WriteOrigin.of(2),
                  new KeyOperation.Put(bytes(key), new byte[0], Condition.ALWAYS, Lifetime.FOREVER),
                  loop.nanoTime() + random.nextInt(1, 400) * 1_000_000L));
        }
        if (random.nextBoolean()) {
          loop.advance(random.nextInt(30));
        }
        while (answered < nodes.calls.size() && random.nextInt(4) > 0) {
          answer(nodes.calls.get(answered++));
        }
      }
      loop.advance(1_000);
      while (answered < nodes.calls.size()) {
        answer(nodes.calls.get(answered++));
        loop.advance(200);
      }
      check();
    }

    private void answer(FakeNodes.Call call) {
      switch (random.nextInt(8)) {
        case 0 -> call.failed(ErrorCode.NOT_LEADER, random.nextBoolean() ? "n2" : "");
        case 1 -> call.lost(ErrorCode.UNAVAILABLE);
        case 2 -> call.failed(ErrorCode.OVERLOADED, "");
        case 3 -> {
          apply(call);
          call.lost(ErrorCode.OUTCOME_UNKNOWN);
        }
        case 4 -> call.lost(ErrorCode.OUTCOME_UNKNOWN);
        default -> {
          apply(call);
          call.written();
        }
      }
    }

    private void apply(FakeNodes.Call call) {
      applied.addAll(keys(call));
    }

    private void check() {
      assertThat(applied).as("seed %d: nothing is applied twice", seed).doesNotHaveDuplicates();
      assertThat(dispatcher.idle()).as("seed %d: nothing is left", seed).isTrue();
      for (int i = 0; i < futures.size(); i++) {
        Future<Outcome> future = futures.get(i);
        assertThat(future.isComplete()).as("seed %d: write %d ended", seed, i).isTrue();
        boolean happened = applied.contains("k" + i);
        if (future.succeeded()) {
          assertThat(happened).as("seed %d: write %d", seed, i).isTrue();
        } else if (code(future).fate() == ErrorCode.Fate.NOT_APPLIED) {
          assertThat(happened).as("seed %d: write %d, %s", seed, i, code(future)).isFalse();
        }
      }
    }
  }

  private Future<Outcome> put(String key) {
    return put(2, key);
  }

  private Future<Outcome> putOnce(String key) {
    return dispatcher.write(
        new WriteOrigin(2, null, RequestId.of(2, key, 0)),
        new KeyOperation.Put(bytes(key), new byte[] {1}, Condition.ALWAYS, Lifetime.FOREVER),
        loop.nanoTime() + SECOND_NANOS);
  }

  private Future<Outcome> put(int tenantId, String key) {
    return dispatcher.write(
        WriteOrigin.of(tenantId),
        new KeyOperation.Put(bytes(key), new byte[] {1}, Condition.ALWAYS, Lifetime.FOREVER),
        loop.nanoTime() + SECOND_NANOS);
  }

  private Future<Outcome> put(Dispatcher to, String key, int valueBytes) {
    return to.write(
        WriteOrigin.of(2),
        new KeyOperation.Put(bytes(key), new byte[valueBytes], Condition.ALWAYS, Lifetime.FOREVER),
        loop.nanoTime() + SECOND_NANOS);
  }

  private void get(String key) {
    get(2, key);
  }

  private Future<ReadResult> get(int tenantId, String key) {
    return dispatcher.get(tenantId, bytes(key), 0, false, false, loop.nanoTime() + SECOND_NANOS);
  }

  private static ErrorCode code(Future<?> future) {
    return ((QuorateException) future.cause()).code();
  }

  private static List<String> keys(FakeNodes.Call call) {
    return puts(call).map(put -> new String(put.key(), StandardCharsets.UTF_8)).toList();
  }

  private static List<Integer> valueBytes(FakeNodes.Call call) {
    return puts(call).map(put -> put.value().length).toList();
  }

  private static Stream<Operation.Put> puts(FakeNodes.Call call) {
    return call.writes().stream()
        .map(write ->
            write instanceof Operation.Idempotent idempotent ? idempotent.operation() : write)
        .map(Operation.Put.class::cast);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static RoutingTable table(String groupId, long epoch) {
    return table(groupId, epoch, 0);
  }

  static RoutingTable table(String groupId, long epoch, int formatLevel) {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(epoch).setEpoch(epoch);
    view.getClusterBuilder().setFormatLevel(formatLevel);
    List.of("g1", "g2", "g3", "g4").forEach(id -> view.addGroups(group(id)));
    for (int tenant : new int[] {2, 3}) {
      view.addTenants(TenantRecord.newBuilder().setTenantId(tenant).setName("t").setShards(1));
      view.addRoutes(
          ShardRangeRecord.newBuilder().setTenantId(tenant).setGroupId(groupId).setEpoch(epoch));
    }
    return RoutingTable.of(view.build());
  }

  private static GroupRecord group(String id) {
    return GroupRecord.newBuilder()
        .setGroupId(id)
        .addAllReplicas(List.of("n1", "n2", "n3"))
        .build();
  }

  static final class FakeRouting implements CurrentRouting {
    RoutingTable table = DispatcherTest.table("g1", 1);
    int suspicions;

    @Override
    public RoutingTable table() {
      return table;
    }

    @Override
    public void suspectStale() {
      suspicions++;
    }
  }

  private static int waitMs(FakeNodes.Call call) {
    return WriteFrames.readRequest(CallFrames.reader(call.frame())).waitMs();
  }

  @Test
  void aLockedWriteWaitsInAFrameOfItsOwnAndDelaysNoOther() {
    Future<Outcome> locked = put("a");
    loop.run();
    nodes.last().answer(Reply.of(new Outcome.Refused(ErrorCode.KEY_LOCKED)));
    FakeNodes.Call waiting = nodes.last();
    Future<Outcome> other = put("b");
    loop.advance(10);

    assertThat(nodes.calls).hasSize(3);
    assertThat(waitMs(waiting)).isBetween(1, (int) waiting.timeoutMs() - 1);
    assertThat(waitMs(nodes.last())).isZero();
    nodes.last().written();
    assertThat(other.succeeded()).isTrue();
    waiting.written();
    assertThat(locked.result()).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void aKeyThatStaysLockedIsReportedAsNotWrittenThoughRepliesAreSlow() {
    Future<Outcome> locked = put("a");
    loop.run();
    int replyMs = (int) nodes.last().timeoutMs() / 12;
    for (int calls = 0; !locked.isComplete() && calls < 20; calls++) {
      FakeNodes.Call call = nodes.last();
      loop.advance(waitMs(call) + replyMs);
      call.answer(Reply.of(new Outcome.Refused(ErrorCode.KEY_LOCKED)));
      loop.advance(1);
    }

    assertThat(locked.result()).isEqualTo(new Outcome.Refused(ErrorCode.KEY_LOCKED));
  }

  @Test
  void aWaitThatTimesOutDoesNotTurnOthersAwayFromTheLeader() {
    put("a");
    loop.run();
    String leader = nodes.last().nodeId();
    nodes.last().answer(Reply.of(new Outcome.Refused(ErrorCode.KEY_LOCKED)));
    Operation waiting = nodes.last().writes().getFirst();
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);

    put("b");
    loop.advance(10);

    assertThat(keys(nodes.last())).containsExactly("a", "b");
    assertThat(nodes.last().writes().getFirst())
        .isInstanceOfSatisfying(
            Operation.Idempotent.class,
            again ->
                assertThat(again.requestId())
                    .isEqualTo(((Operation.Idempotent) waiting).requestId()));
    assertThat(nodes.last().nodeId()).isEqualTo(leader);
  }

  @Test
  void aWriteLosesTheGatewaysIdIfTheGroupHasNoMemoryForIt() {
    put("a");
    loop.run();
    nodes.last().answer(Reply.of(new Outcome.Refused(ErrorCode.KEY_LOCKED)));
    nodes.last().answer(Reply.of(new Outcome.Refused(ErrorCode.TOO_MANY_REQUESTS)));
    loop.run();
    nodes.last().answer(Reply.of(new Outcome.Refused(ErrorCode.KEY_LOCKED)));

    assertThat(nodes.last().writes()).singleElement().isInstanceOf(Operation.Put.class);
  }
}
