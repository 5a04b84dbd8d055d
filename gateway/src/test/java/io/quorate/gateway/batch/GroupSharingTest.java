package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Int32Value;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.internal.v1.health.HealthCheckResponse.ServingStatus;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.routing.GroupRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.runtime.fair.Work;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The frames that a dispatcher sends to a group that reports its work. */
final class GroupSharingTest {
  private static final int BUSY = 2;
  private static final int QUIET = 3;

  private final FakeLoop loop = new FakeLoop();
  private final FakeNodes nodes = new FakeNodes();
  private final DispatcherTest.FakeRouting routing = new DispatcherTest.FakeRouting();
  private final Dispatcher dispatcher =
      new Dispatcher(
          routing,
          nodes,
          loop,
          BatchLimits.DEFAULTS,
          new GatewayMetrics(new SimpleMeterRegistry()),
          SlowLog.OFF,
          Traces.OFF);

  private Future<Outcome> send(Operation write) {
    return dispatcher.write(
        WriteOrigin.of(write.tenantId()), write, loop.nanoTime() + 1_000_000_000);
  }

  private Future<Outcome> put(int tenantId) {
    return send(new Operation.Put(tenantId, 0, 1, Condition.ALWAYS, new byte[1], new byte[1]));
  }

  /** Lets the group report what one of the busy tenant's puts costs, and then queues more. */
  private void backlog(FormatLevel level, boolean isShared, long work, int puts) {
    routing.table = DispatcherTest.table("g1", 1, level.number());
    put(BUSY);
    loop.run();
    nodes
        .last()
        .answer(
            new Reply.Results<>(
                List.of(new Outcome.Written(7, 7, 1)),
                null,
                new WorkReport(isShared, new long[] {work})));
    nodes.calls.clear();
    for (int i = 0; i < puts; i++) {
      put(BUSY);
    }
    loop.advance(20);
  }

  @Test
  void costlyWritesTravelOneByOneAndDelayNoOtherTenant() {
    backlog(FormatLevel.LONG_RUNNING, true, 4L * Work.TURN, 20);
    assertThat(nodes.calls).hasSize(1);
    assertThat(nodes.last().writes()).hasSize(1);
    assertThat(nodes.last().patienceMs()).isBetween(400, 500);
    Future<Outcome> light = put(QUIET);
    loop.advance(20);
    assertThat(nodes.last().patienceMs()).isZero();
    nodes.last().written();
    assertThat(light.succeeded()).isTrue();
  }

  @Test
  void aTenantHasOneTurnInTheCommonFramesAndGetsItBack() {
    backlog(FormatLevel.LONG_RUNNING, true, Work.TURN / 4, 20);
    assertThat(nodes.calls).extracting(call -> call.writes().size()).containsExactly(4, 4);
    nodes.calls.get(0).written();
    put(BUSY);
    loop.advance(20);
    assertThat(nodes.calls)
        .extracting(call -> call.patienceMs() > 0)
        .containsExactly(false, true, false);
  }

  @ParameterizedTest
  @CsvSource({"LONG_RUNNING, false", "AUTHORS, true"})
  void aLoneTenantAndOlderNodesGetLargePlainFrames(FormatLevel level, boolean isShared) {
    backlog(level, isShared, Work.TURN, 100);
    assertThat(nodes.calls).hasSize(1);
    assertThat(nodes.last().writes()).hasSize(32);
    assertThat(nodes.last().patienceMs()).isZero();
  }

  @Test
  void aRenewalOvertakesItsTenantsFullQueue() {
    backlog(FormatLevel.LONG_RUNNING, false, Work.TURN, BatchLimits.DEFAULTS.tenantOperations());
    send(new Operation.KeepLease(BUSY, 0, 1, 77));
    nodes.last().written();
    loop.advance(20);
    assertThat(nodes.last().writes().get(0)).isInstanceOf(Operation.KeepLease.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCheckOfALeasesKeysDoesNotWaitBehindItsTenantsLists(boolean isShared) {
    backlog(FormatLevel.LONG_RUNNING, isShared, Work.OPERATION, 0);
    ReadOperation list =
        new ReadOperation.Scan(
            BUSY, new int[1], 1, 0, new byte[0], new byte[0], 500, 512 << 10, false, false);
    read(list);
    nodes.last().read(List.of(new ReadResult.Page(7, true, List.of(row(4 << 20)))));
    for (int i = 0; i < 60; i++) {
      read(list);
    }

    read(new ReadOperation.Lease(BUSY, 0, 1, 77, Limits.MAX_LEASE_PAGE, LeaseKey.FIRST));

    assertThat(nodes.last().reads().get(0)).isInstanceOf(ReadOperation.Lease.class);
    assertThat(nodes.last().patienceMs()).isZero();
  }

  private static Entry row(int bytes) {
    return new Entry(new byte[1], new byte[bytes], 7, 7, 1);
  }

  private void read(ReadOperation read) {
    dispatcher.read(BUSY, 0, epoch -> read, loop.nanoTime() + 1_000_000_000);
    loop.run();
  }

  @Test
  void updatesThatReadTheirKeyAfterAConflictShareAFrame() {
    backlog(FormatLevel.LONG_RUNNING, true, Work.OPERATION, 0);
    byte[] key = {'k'};
    Txn update =
        new Txn(
            List.of(Compare.existence(key, Compare.Relation.EQUAL, true)),
            List.of(new TxnStep.Put(key, new byte[500], Lifetime.ofLease(0))),
            List.of(new TxnStep.Range(RangeQuery.of(key, Keys.successor(key), 1, false, false))));

    for (int i = 0; i < 6; i++) {
      send(new Operation.Transact(BUSY, 0, 1, update));
    }
    loop.advance(20);

    assertThat(nodes.calls).extracting(call -> call.writes().size()).containsExactly(6);
  }

  @Test
  void aWriteThatWouldMissItsDeadlineIsRejectedUnsent() {
    put(BUSY);
    loop.run();
    Future<Outcome> late = put(BUSY);
    loop.advance(700);
    nodes.last().written();
    loop.advance(20);
    assertThat(nodes.calls).hasSize(1);
    assertThat(((QuorateException) late.cause()).code()).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void aShortDeadlineDoesNotFailTheRestOfItsFrame() {
    backlog(FormatLevel.LONG_RUNNING, true, Work.TURN / 4, 4);
    Future<Outcome> patient = put(BUSY);
    Future<Outcome> urgent =
        dispatcher.write(
            WriteOrigin.of(BUSY),
            new Operation.Delete(BUSY, 0, 1, Condition.ALWAYS, new byte[1]),
            loop.nanoTime() + 100_000_000);
    loop.run();
    assertThat(nodes.last().patienceMs()).isEqualTo(50);
    nodes.last().failed(ErrorCode.OVERLOADED, "");
    loop.run();
    nodes.last().written();
    assertThat(urgent.failed()).isTrue();
    assertThat(patient.succeeded()).isTrue();
  }

  @Test
  void aTenantAboveItsShareSendsNoNeighbourToADistantReplica() {
    backlog(FormatLevel.LONG_RUNNING, true, Work.OPERATION, 0);
    assertThat(scanStale(BUSY).patienceMs()).isZero();
    for (String nodeId : List.of("n1", "n2", "n3")) {
      nodes.probes.get(nodeId).complete(Int32Value.of(ServingStatus.SERVING_VALUE));
      loop.advance(40);
    }
    FakeNodes.Call own = scanStale(BUSY);
    assertThat(own.patienceMs()).isPositive();
    own.lost(ErrorCode.OVERLOADED);

    FakeNodes.Call common = scanStale(QUIET);
    assertThat(common.nodeId()).isEqualTo("n1");
    common.lost(ErrorCode.OVERLOADED);
    assertThat(scanStale(QUIET).nodeId()).isEqualTo("n2");
  }

  private FakeNodes.Call scanStale(int tenantId) {
    GroupRoute group = routing.table.tenant(tenantId).groups().get(0).group();
    ReadOperation scan =
        new ReadOperation.Scan(
            tenantId, new int[1], 1, 0, new byte[0], new byte[0], 10, 1_000, false, false);
    dispatcher.scan(group, scan, true, loop.nanoTime() + 1_000_000_000);
    loop.run();
    return nodes.last();
  }

  @Test
  void framesGrowWhenQueuedWritesTurnOutCheap() {
    backlog(FormatLevel.LONG_RUNNING, true, 4L * Work.TURN, 1_000);
    for (int i = 0; i < 25; i++) {
      long[] work = new long[nodes.last().writes().size()];
      Arrays.fill(work, 4L * Work.OPERATION);
      nodes
          .last()
          .answer(
              new Reply.Results<>(
                  Collections.nCopies(work.length, new Outcome.Written(7, 7, 1)),
                  null,
                  new WorkReport(true, work)));
      loop.run();
    }
    assertThat(nodes.last().writes()).hasSizeGreaterThan(50);
  }
}
