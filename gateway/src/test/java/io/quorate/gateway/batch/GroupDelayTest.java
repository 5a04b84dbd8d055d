package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.NodeTimes;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The frames that a dispatcher has in flight to a group whose replies take 80 ms. */
final class GroupDelayTest {
  private static final WriteOrigin ORIGIN = WriteOrigin.of(2);

  private final FakeLoop loop = new FakeLoop();
  private final FakeNodes nodes = new FakeNodes();
  private final Dispatcher dispatcher =
      new Dispatcher(
          new DispatcherTest.FakeRouting(),
          nodes,
          loop,
          BatchLimits.DEFAULTS,
          new GatewayMetrics(new SimpleMeterRegistry()),
          SlowLog.OFF,
          Traces.OFF);

  private Future<Outcome> put(WriteOrigin origin) {
    Operation put = new Operation.Put(2, 0, 1, Condition.ALWAYS, new byte[1], new byte[1]);
    Future<Outcome> outcome = dispatcher.write(origin, put, loop.nanoTime() + 5_000_000_000L);
    loop.run();
    return outcome;
  }

  private void learn(long onNodeMs, long toQuorumMs) {
    for (int i = 0; i < 30; i++) {
      put(ORIGIN);
      loop.advance(80);
      nodes
          .last()
          .answer(
              new Reply.Results<>(
                  List.of(new Outcome.Written(7, 7, 1)),
                  new NodeTimes(1_000 * onNodeMs, 0, 0, 0),
                  new WorkReport(false, new long[1], 1_000 * toQuorumMs)));
      loop.advance(20);
    }
    nodes.calls.clear();
  }

  private void putEachMillisecond() {
    for (int i = 0; i < 80; i++) {
      put(ORIGIN);
      loop.advance(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"80, 80", "0, 0", "40, 40"})
  void framesAreSpreadOverTheDelayOfBothLinks(long onNodeMs, long toQuorumMs) {
    learn(onNodeMs, toQuorumMs);

    putEachMillisecond();

    assertThat(nodes.calls)
        .extracting(call -> call.writes().size())
        .containsExactly(1, 1, 1, 1, 9, 10, 10, 10);
  }

  @Test
  void aNodeThatIsSlowButNearGetsOneFrame() {
    learn(79, 1);

    putEachMillisecond();

    assertThat(nodes.calls).hasSize(1);
  }

  @Test
  void oneFrameLooksForTheLeaderAfterAFailure() {
    learn(80, 80);
    put(ORIGIN);
    nodes.calls.remove(0).lost(ErrorCode.UNAVAILABLE);

    putEachMillisecond();

    assertThat(nodes.calls).hasSize(1);
  }

  @Test
  void aWriteStillWaitsForItsPredecessor() {
    learn(80, 80);

    put(ORIGIN.after(put(ORIGIN)));
    loop.advance(50);
    assertThat(nodes.calls).hasSize(1);

    nodes.last().written();
    loop.run();
    assertThat(nodes.calls).hasSize(2);
  }

  @Test
  void fullFramesOfGetsLeaveAtOnceUpToABound() {
    learn(80, 80);

    for (int i = 0; i < 3_000; i++) {
      dispatcher.get(2, new byte[1], 0, false, false, loop.nanoTime() + 1_000_000_000);
    }
    loop.run();

    assertThat(nodes.calls).hasSize(32);
  }
}
