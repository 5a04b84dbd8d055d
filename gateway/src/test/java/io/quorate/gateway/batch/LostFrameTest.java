package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the gateway does with writes without a request id when their frame's reply is lost. */
final class LostFrameTest {
  private static final Outcome WRITTEN = new Outcome.Written(7, 7, 1);
  private static final Outcome REFUSED = new Outcome.Refused(ErrorCode.OVERLOADED);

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

  private Future<Outcome> first;
  private Future<Outcome> second;
  private FrameTag lost;

  @BeforeEach
  void loseAFrame() {
    routing.table = DispatcherTest.table("g1", 1, FormatLevel.SAFE_DEFAULTS.number());
    first = put(WriteOrigin.of(2));
    second = put(WriteOrigin.of(2).after(first));
    loop.run();
    nodes.last().answer(3, new Reply.Failed<>(ErrorCode.NOT_LEADER, "another term"));
    loop.run();
    lost = nodes.last().tag();
    assertThat(lost.seen()).isEqualTo(new FrameTag.Seen(3, 9));
    nodes.last().lost(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(nodes.last().tag()).isEqualTo(lost);
    assertThat(nodes.last().writes()).isEmpty();
  }

  private Future<Outcome> put(WriteOrigin origin) {
    return dispatcher.write(
        origin,
        new KeyOperation.Put(new byte[1], new byte[1], Condition.ALWAYS, Lifetime.FOREVER),
        loop.nanoTime() + 1_000_000_000);
  }

  private void reply(Outcome... outcomes) {
    nodes.last().answer(4, new Reply.Results<>(List.of(outcomes)));
    loop.advance(50);
  }

  @Test
  void aFrameThatWasNotAppliedIsSentAgainInTheNewTerm() {
    reply();
    assertThat(nodes.last().writes()).hasSize(2);
    assertThat(nodes.last().tag().seen().term()).isEqualTo(4);
    assertThat(nodes.last().tag().id()).isNotEqualTo(lost.id());
  }

  @Test
  void onlyTheWritesThatWereNotAppliedAreSentAgain() {
    reply(WRITTEN, REFUSED);
    assertThat(first.result()).isEqualTo(WRITTEN);
    assertThat(nodes.last().writes()).hasSize(1);
  }

  @Test
  void aRejectedWriteDoesNotOvertakeItsSuccessor() {
    reply(REFUSED, WRITTEN);
    assertThat(List.of(first.result(), second.result())).containsExactly(REFUSED, WRITTEN);
  }

  @Test
  void aFrameThatNoLeaderKnowsIsNeverSentAgain() {
    int sent = nodes.calls.size();
    for (int answered = sent - 1, ms = 0; ms < 2_000; ms += 10) {
      while (answered < nodes.calls.size()) {
        nodes
            .calls
            .get(answered++)
            .answer(3, new Reply.Failed<>(ErrorCode.OUTCOME_UNKNOWN, "unknown"));
      }
      loop.advance(10);
    }
    assertThat(nodes.calls.subList(sent, nodes.calls.size()))
        .isNotEmpty()
        .allMatch(call -> call.writes().isEmpty());
    assertThat(first.cause()).hasFieldOrPropertyWithValue("code", ErrorCode.OUTCOME_UNKNOWN);
    assertThat(dispatcher.idle()).isTrue();
  }
}
