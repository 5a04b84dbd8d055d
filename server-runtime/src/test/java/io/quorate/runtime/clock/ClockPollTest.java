package io.quorate.runtime.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A gateway reads the clock of the only voter. */
final class ClockPollTest {
  private static final long EPOCH_MS = 1_800_000_000_000L;

  private final List<CompletableFuture<NodeStatus>> longPolls = new ArrayList<>();
  private final CatalogView.Builder view = CatalogView.newBuilder();
  private long nowMs;
  private long ownStepMs;
  private long voterStepMs;
  private boolean isVoterOlder;
  private int readings;
  private final ClusterClock clock =
      new ClusterClock(() -> EPOCH_MS + nowMs + ownStepMs, () -> nowMs, List.of());
  private final ClockPoll poll =
      new ClockPoll(
          clock,
          () -> Optional.of(view.build()),
          (nodeId, request, timeoutMs) -> status(nodeId, request));

  ClockPollTest() {
    view.addGroupsBuilder().setGroupId("meta").addReplicas("n1");
  }

  private CompletionStage<NodeStatus> status(String nodeId, StatusRequest request) {
    CompletableFuture<NodeStatus> response = new CompletableFuture<>();
    if (request.hasKnown()) {
      longPolls.add(response);
    } else {
      readings++;
      NodeStatus.Builder status =
          NodeStatus.newBuilder().setNodeId(nodeId).setTimeMs(EPOCH_MS + nowMs + voterStepMs);
      response.complete((isVoterOlder ? status : status.setClockOffsetMs(voterStepMs)).build());
    }
    return response;
  }

  private void pass(long ms) {
    for (long endMs = nowMs + ms; nowMs < endMs; nowMs += ClockPoll.TICK_MS) {
      poll.tick();
    }
  }

  @Test
  void aSteadyClockIsReadOnce() {
    pass(20_000);
    assertThat(readings).isEqualTo(1);
    assertThat(longPolls).hasSize(1);
  }

  @Test
  void aStepOfTheVoterIsNoticedAtOnceAndFollowedAfterAMinute() {
    pass(10_000);
    voterStepMs = 3_600_000;
    longPolls.get(0).complete(NodeStatus.getDefaultInstance());

    pass(ClockPoll.TICK_MS);
    assertThat(clock.tokenTimeMs()).isEqualTo(EPOCH_MS + nowMs + voterStepMs);
    pass(ClusterClock.HOLD_MS);
    assertThat(clock.nowMs()).isEqualTo(EPOCH_MS + nowMs + voterStepMs);
  }

  @Test
  void aStepOfTheOwnClockIsNoticedAtOnce() {
    pass(10_000);
    ownStepMs = 5_000;
    pass(ClockPoll.TICK_MS);
    assertThat(clock.skewMs()).isEqualTo(5_000);
  }

  @Test
  void aNewVoterIsReadAtOnce() {
    pass(10_000);
    view.setRevision(1).getGroupsBuilder(0).setReplicas(0, "n2");
    pass(ClockPoll.TICK_MS);
    assertThat(readings).isEqualTo(2);
  }

  @Test
  void slewingIsNoticedAlthoughItEndsNoLongPoll() {
    pass(10_000);
    voterStepMs = 800;
    pass(12_000);
    assertThat(clock.skewMs()).isBetween(-802L, -798L);
  }

  @Test
  void anOlderVoterIsReadEveryTwoSeconds() {
    isVoterOlder = true;
    pass(20_000);
    assertThat(readings).isEqualTo(10);
    assertThat(longPolls).isEmpty();
  }
}
