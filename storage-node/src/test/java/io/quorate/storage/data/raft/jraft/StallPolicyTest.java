package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.StallPolicy.Action.CHANGE_LEADER;
import static io.quorate.storage.data.raft.jraft.StallPolicy.Action.RESTART_REPLICATOR;
import static io.quorate.storage.data.raft.jraft.StallPolicy.Observation.CAUGHT_UP;
import static io.quorate.storage.data.raft.jraft.StallPolicy.Observation.DOWNLOADING;
import static io.quorate.storage.data.raft.jraft.StallPolicy.Observation.STALLED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.quorate.storage.data.raft.jraft.StallPolicy.Action;
import io.quorate.storage.data.raft.jraft.StallPolicy.Observation;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StallPolicyTest {
  private final StallPolicy policy = new StallPolicy();

  @Test
  void twoRestartsComeBeforeOneChangeOfLeader() {
    assertThat(actions(200, true, STALLED))
        .containsExactly(
            entry(10, RESTART_REPLICATOR),
            entry(30, RESTART_REPLICATOR),
            entry(70, CHANGE_LEADER),
            entry(110, RESTART_REPLICATOR),
            entry(190, RESTART_REPLICATOR));
  }

  @Test
  void restartsContinueAtTheLongestWait() {
    actions(10_000, true, STALLED);
    assertThat(actions(3_200, true, STALLED)).hasSize(10);
  }

  @Test
  void aLeaderGivesUpAgainOnlyAfterTheFollowerHasCaughtUp() {
    actions(70, true, STALLED);
    policy.newTerm();
    assertThat(actions(1_000, true, STALLED)).doesNotContainValue(CHANGE_LEADER);

    actions(1, true, CAUGHT_UP);
    assertThat(actions(70, true, STALLED)).containsValue(CHANGE_LEADER);
  }

  @ParameterizedTest
  @EnumSource(names = {"CAUGHT_UP", "ADVANCING", "UNREACHABLE"})
  void briefStallsDoNotAddUp(Observation between) {
    assertThat(actions(1_000, true, STALLED, STALLED, between)).isEmpty();
  }

  @Test
  void aDownloadMayTakeAnyTime() {
    actions(9, true, STALLED);
    assertThat(actions(100_000, true, DOWNLOADING)).isEmpty();
  }

  @Test
  void downloadsThatKeepFailingRestartTheReplicatorButKeepTheLeader() {
    assertThat(actions(1_000, false, DOWNLOADING, STALLED).values())
        .containsOnly(RESTART_REPLICATOR);
  }

  /** Repeats the observations, and returns the actions by the number of their check. */
  private Map<Integer, Action> actions(int checks, boolean mayChangeLeader, Observation... cycle) {
    Map<Integer, Action> actions = new TreeMap<>();
    for (int check = 0; check < checks; check++) {
      Action action = policy.check(cycle[check % cycle.length], mayChangeLeader);
      if (action != Action.NONE) {
        actions.put(check + 1, action);
      }
    }
    return actions;
  }
}
