package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Cut;
import io.quorate.model.routing.GroupRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CutRequestsTest implements NodeClient {
  private final FakeLoop loop = new FakeLoop();
  private final CutRequests cuts = new CutRequests(this, loop);
  private final List<String> called = new ArrayList<>();

  /** How long each node needs for a cut. The others never reply. */
  private final Map<String, Long> replyMs = new HashMap<>();

  private final Set<String> down = new HashSet<>();

  @Override
  @SuppressWarnings("unchecked") // Only cuts are requested.
  public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    called.add(nodeId);
    if (down.contains(nodeId)) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.error("no connection"));
    }
    Promise<R> reply = Promise.promise();
    loop.schedule(timeoutMs, () -> reply.tryFail(ErrorCode.OUTCOME_UNKNOWN.error("no reply")));
    loop.schedule(
        replyMs.getOrDefault(nodeId, 60_000L),
        () -> reply.tryComplete((R) Cut.getDefaultInstance()));
    return reply.future();
  }

  private Future<Cut> take() {
    called.clear();
    List<GroupRoute> groups = List.of(new GroupRoute("g1", List.of("n1", "n2", "n3")));
    Future<Cut> cut = cuts.take(1, groups, loop.nanoTime() + 5_000_000_000L);
    loop.advance(5_000);
    return cut;
  }

  @Test
  void aSlowCutIsNotGivenUpAndLaterOnesAreNotHedged() {
    replyMs.putAll(Map.of("n1", 3_000L, "n2", 3_000L));

    assertThat(take().succeeded()).isTrue();
    assertThat(called).containsExactly("n1", "n2");

    assertThat(take().succeeded()).isTrue();
    assertThat(called).containsExactly("n1");
  }

  @Test
  void aPausedNodeIsReplacedByTheNext() {
    replyMs.put("n2", 10L);

    assertThat(take().succeeded()).isTrue();

    assertThat(take().succeeded()).isTrue();
    assertThat(called).containsExactly("n2");
  }

  @Test
  void aHedgedCallThatFailsIsRetriedOnTheNextNode() {
    down.add("n2");
    replyMs.put("n3", 10L);

    assertThat(take().succeeded()).isTrue();
    assertThat(called).containsExactly("n1", "n2", "n3");
  }

  @Test
  void retriesSkipTheNodeInFlightAndDoNotGiveItUp() {
    down.addAll(Set.of("n2", "n3"));
    replyMs.put("n1", 4_999L);

    assertThat(take().succeeded()).isTrue();
    assertThat(called).startsWith("n1", "n2", "n3", "n2").containsOnlyOnce("n1");
  }

  @Test
  void withoutAReplyItFailsAtTheDeadline() {
    assertThat(take().cause()).hasMessageContaining("can't take a consistent cut in time");
  }
}
