package io.quorate.storage.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.runtime.clock.ClockPoll;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class StatusLongPollsTest {
  private final StatusLongPolls polls = new StatusLongPolls();
  private final NodeStatus.Builder disk = NodeStatus.newBuilder().setDiskFreeBytes(1_000_000);

  private CompletableFuture<NodeStatus> poll() {
    return polls
        .disk(StatusRequest.newBuilder().setKnown(disk).build(), disk::build)
        .toCompletableFuture();
  }

  @Test
  void onlyALargeChangeOfTheSpaceEndsAPoll() {
    var poll = poll();
    disk.setDiskFreeBytes(999_000);
    polls.tick();
    assertThat(poll).isNotDone();

    disk.setDiskFreeBytes(990_000);
    polls.tick();
    assertThat(poll).isCompletedWithValue(disk.build());
  }

  @Test
  void aChangeOfTheReplicasEndsAPoll() {
    var poll = poll();
    disk.addReplicasBuilder().setLacksRequestIdMemory(true);
    polls.tick();
    assertThat(poll).isCompleted();
  }

  @Test
  void aClockThatWasSetBeforeTheCallEndsItAtOnce() {
    NodeStatus.Builder known = ClockPoll.ownReading("n1").toBuilder();
    known.setClockOffsetMs(known.getClockOffsetMs() + 60_000);

    assertThat(polls.clock(StatusRequest.newBuilder().setKnown(known).build(), "n1")).isCompleted();
  }

  @Test
  void pollsAreBoundedInNumberAndTime() {
    var first = poll();
    for (int i = 1; i < StatusLongPolls.MAX_PENDING; i++) {
      assertThat(poll()).isNotDone();
    }
    assertThat(poll()).isCompleted();

    for (int i = 0; i < StatusLongPolls.HOLD_TICKS; i++) {
      polls.tick();
    }
    assertThat(first).isCompleted();
  }

  @Test
  void aStoppingNodeKeepsNoPolls() {
    var poll = poll();
    polls.close();
    assertThat(poll).isCompleted();
    assertThat(poll()).isCompleted();
  }
}
