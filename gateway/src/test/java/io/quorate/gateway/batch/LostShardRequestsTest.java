package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.data.TenantWideWrite;
import io.quorate.gateway.fake.MovedRoutes;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that has just started does not know the lost shards, so the gateway rejects them too. */
final class LostShardRequestsTest {
  private static final int TENANT = MovedRoutes.TENANT;
  private static final int LOST = 0;
  private static final int INTACT = 1;
  private static final byte[] KEY = {1};
  private static final long DEADLINE_NANOS = 1_000_000_000;

  private final FakeLoop loop = new FakeLoop();
  private final FakeNodes nodes = new FakeNodes();
  private final DispatcherTest.FakeRouting routing = new DispatcherTest.FakeRouting();
  private final Dispatcher dispatcher =
      new Dispatcher(
          routing,
          nodes,
          loop,
          new BatchLimits(100, 1 << 20, 60, 1 << 19),
          new GatewayMetrics(new SimpleMeterRegistry()),
          SlowLog.OFF,
          Traces.OFF);

  @BeforeEach
  void loseAShard() {
    routing.table = new MovedRoutes().lose(LOST).table();
  }

  @Test
  void aLostShardIsNeitherReadNorWritten() {
    Future<ReadResult> read = get(LOST);
    Future<Outcome> write = put(LOST);
    loop.run();

    assertThat(nodes.calls).isEmpty();
    assertThat(read.result()).isEqualTo(new ReadResult.Refused(ErrorCode.SHARD_LOST, ""));
    assertThat(write.result()).isEqualTo(new Outcome.Refused(ErrorCode.SHARD_LOST));
  }

  @Test
  void aLostShardIsNotPolled() {
    Future<ReadResult> poll = poll(LOST);
    loop.run();

    assertThat(nodes.calls).isEmpty();
    assertThat(poll.result()).isEqualTo(new ReadResult.Refused(ErrorCode.SHARD_LOST, ""));
  }

  /** Batches send their next operation from a result, and would otherwise overflow the stack. */
  @Test
  void aRejectionIsNeverImmediate() {
    assertThat(get(LOST).isComplete()).isFalse();
    assertThat(put(LOST).isComplete()).isFalse();
  }

  @Test
  void theOtherShardsServe() {
    Future<ReadResult> read = get(INTACT);
    Future<Outcome> write = put(INTACT);
    loop.run();

    assertThat(nodes.calls).hasSize(2);
    assertThat(read.isComplete()).isFalse();
    assertThat(write.isComplete()).isFalse();
  }

  /** Such a lease also holds keys of the intact shards. */
  @Test
  void aTenantWideLeaseIsGrantedWithAnIdempotencyKey() {
    Future<?> grant = inTwoGroups(shard -> new Operation.GrantLease(TENANT, shard, 0, 5, 1_000));
    answer(new Outcome.Refused(ErrorCode.LEASE_NOT_FOUND));
    answer(new Outcome.Leased(20, 1_000));
    answer(new Outcome.Leased(20, 1_000));

    assertThat(grant.succeeded()).isTrue();
  }

  /** The record of a completed purge may be lost too, and a retry must not purge later versions. */
  @Test
  void aPurgeWithAnIdempotencyKeyReachesNoGroup() {
    Future<?> purge = inTwoGroups(shard -> Operation.Revise.purge(TENANT, shard, 0, KEY));
    loop.run();

    assertThat(nodes.calls).isEmpty();
    assertThat(Problems.codeOf(purge.cause())).isEqualTo(ErrorCode.SHARD_LOST);
  }

  private Future<?> inTwoGroups(TenantWideWrite.Request request) {
    routing.table = new MovedRoutes().move(INTACT, INTACT, "g1", "g2", 10).lose(LOST).table();
    RequestKey key = new RequestKey(TENANT, null, "key");
    return new TenantWideWrite(dispatcher, key, request, loop.nanoTime() + DEADLINE_NANOS).run();
  }

  private void answer(Outcome outcome) {
    loop.advance(20);
    assertThat(nodes.calls).isNotEmpty();
    nodes.last().answer(Reply.of(outcome));
  }

  private Future<ReadResult> get(int shard) {
    return dispatcher.read(
        TENANT,
        shard,
        epoch -> new ReadOperation.Get(TENANT, shard, epoch, 0, false, KEY),
        loop.nanoTime() + DEADLINE_NANOS);
  }

  private Future<ReadResult> poll(int shard) {
    return dispatcher.awaitChanges(
        routing.table.tenant(TENANT).groupOf(shard),
        new ReadOperation.Changes(
            TENANT,
            new int[] {shard},
            1,
            false,
            1,
            KEY,
            KEY,
            ChangeFilter.ALL,
            1_000,
            1_000,
            List.of()));
  }

  private Future<Outcome> put(int shard) {
    return dispatcher.write(
        WriteOrigin.of(TENANT),
        new Operation.Put(TENANT, shard, 1, Condition.ALWAYS, KEY, KEY),
        loop.nanoTime() + DEADLINE_NANOS);
  }
}
