package io.quorate.storage.background.erase;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three replicas of a group that n1 leads. A purge ages only when a test says so. */
final class PassTurnsTest {
  private static final long DEADLINE_MS = 120_000;
  private static final ErasureTimes TIMES = new ErasureTimes(DEADLINE_MS);

  @TempDir Path directory;
  private final ErasingNode.Cluster cluster = new ErasingNode.Cluster();
  private final List<String> finished = new ArrayList<>();
  private ErasingNode n1;
  private ErasingNode n2;
  private ErasingNode n3;

  @BeforeEach
  void open() throws IOException {
    n1 = new ErasingNode("n1", directory, cluster, TIMES);
    n2 = new ErasingNode("n2", directory, cluster, TIMES);
    n3 = new ErasingNode("n3", directory, cluster, TIMES);
  }

  @AfterEach
  void close() {
    List.of(n1, n2, n3).forEach(ErasingNode::close);
  }

  @Test
  void oneReplicaWorksAtATimeAndTheLeaderIsLast() {
    finishRound();
    for (int tick = 0; tick < 10; tick++) {
      tick(1, n1, n3, n2);
      assertThat(cluster.members.values())
          .filteredOn(node -> node.snapshotRequests > 0 && node.needsPass())
          .hasSizeLessThanOrEqualTo(1);
    }
    assertThat(finished).containsExactly("n2", "n3", "n1");
  }

  @Test
  void theLeaderWaitsForFollowersThatHaveNotSeenTheRoundYet() {
    n1.finishRound();
    tick(20, n1, n2, n3);
    assertThat(n1.snapshotRequests).isZero();
    assertThat(n1.runner.obstacle("g1")).isEqualTo("it waits for the erasure on node n2");
  }

  @Test
  void aWaitingReplicaWritesNoFullSnapshotByItself() throws IOException {
    n1.saved.put("large", new byte[100_000]);
    n1.saved.saveSnapshot();
    long round = n1.finishRound();
    tick(1, n1);
    Path regular = n1.saved.saveSnapshot();
    assertThat(n1.saved.machine.saver().erasure().baseIndex(regular)).isLessThan(round);
  }

  @Test
  void aTurnOutlastsAChangeOfTheLeader() {
    finishRound();
    CompletableFuture<Void> slow = beginSlowPass(n2);
    cluster.leaderId = "n2";
    tick(20, n1, n2, n3);
    assertThat(n1.snapshotRequests + n3.snapshotRequests).isZero();

    n2.pendingSnapshot = null;
    slow.complete(null);
    tick(10, n1, n2, n3);
    assertThat(finished).containsExactly("n2", "n1", "n3");
  }

  @Test
  void ofTwoReplicasThatEachSeeThemselvesFirstOnlyOneBegins() {
    finishRound();
    n2.isCatchingUp = true;
    n3.pendingSnapshot = new CompletableFuture<>();
    // n3 takes the turn just after it has told n2 that it has none.
    n3.response =
        () -> {
          CompletionStage<NodeStatus> outdated = n3.report();
          n3.response = n3::report;
          n3.runner.tick();
          return outdated;
        };
    tick(1, n2);
    assertThat(List.of(n2.snapshotRequests, n3.snapshotRequests)).containsExactly(0, 1);
  }

  @Test
  void aRemovedMemberIsNotAwaited() {
    finishRound();
    var _ = beginSlowPass(n2);
    cluster.members.remove("n2");
    tick(10, n1, n3);
    assertThat(finished).containsExactly("n3", "n1");
  }

  @Test
  void aNodeIsPassedOverOnlyAfterSeveralMissedPolls() {
    finishRound();
    n2.response = () -> CompletableFuture.failedFuture(ErrorCode.NODE_UNREACHABLE.error("down"));
    tick(PeerErasures.MAX_MISSED_POLLS - 1, n1, n3);
    assertThat(n1.snapshotRequests + n3.snapshotRequests).isZero();
    tick(10, n1, n3);
    assertThat(finished).containsExactly("n3", "n1");
  }

  @Test
  void aReplicaThatFailsGivesUpItsTurn() {
    finishRound();
    n2.freeBytes = 1;
    tick(6, n1, n2, n3);
    assertThat(finished).containsExactly("n3", "n1");
    assertThat(n2.runner.obstacle("g1")).contains("free bytes");
  }

  @Test
  void aReplicaThatKeepsWaitingGivesUpItsTurnAndTakesItAgain() {
    finishRound();
    n2.isLogNeeded = true;
    tick(PassRunner.MAX_WAITS_IN_TURN + 10, n1, n2, n3);
    n2.isLogNeeded = false;
    tick(1, n2);
    assertThat(finished).containsExactly("n3", "n1", "n2");
  }

  @Test
  void aStuckReplicaDelaysTheOthersOnlyUntilTheLastQuarterOfTheDeadline() {
    finishRound();
    age(DEADLINE_MS / 4);
    var _ = beginSlowPass(n2);
    tick(20, n1, n2, n3);
    assertThat(finished).isEmpty();
    age(DEADLINE_MS / 3);
    tick(5, n1, n2, n3);
    assertThat(finished).containsExactly("n3");
    age(DEADLINE_MS / 6);
    tick(5, n1, n2, n3);
    assertThat(finished).containsExactly("n3", "n1");
  }

  @Test
  void aRoundThatIsAlreadyOverdueIsStillErasedInTurns() {
    finishRound();
    age(2 * DEADLINE_MS);
    var _ = beginSlowPass(n2);
    tick(5, n1, n3);
    assertThat(finished).isEmpty();
    age(DEADLINE_MS / 10);
    tick(5, n1, n3);
    assertThat(finished).containsExactly("n3");
  }

  @Test
  void besideANodeOfAnEarlierReleaseEachReplicaBeginsAtItsLatestTime() {
    finishRound();
    n3.response = () -> CompletableFuture.completedFuture(NodeStatus.getDefaultInstance());
    tick(5, n1, n2);
    assertThat(finished).isEmpty();
    age(DEADLINE_MS / 4);
    tick(5, n1, n2);
    assertThat(finished).containsExactly("n2");
    age(DEADLINE_MS / 2);
    tick(5, n1, n2);
    assertThat(finished).containsExactly("n2", "n1");
  }

  private void finishRound() {
    cluster.members.values().forEach(ErasingNode::finishRound);
  }

  private void age(long ms) {
    cluster.members.values().forEach(node -> node.ledger.advance(ms));
  }

  private CompletableFuture<Void> beginSlowPass(ErasingNode node) {
    node.pendingSnapshot = new CompletableFuture<>();
    tick(1, node);
    assertThat(node.snapshotRequests).isOne();
    return node.pendingSnapshot;
  }

  private void tick(int times, ErasingNode... nodes) {
    for (int tick = 0; tick < times; tick++) {
      for (ErasingNode node : nodes) {
        boolean wasDue = node.needsPass();
        node.runner.tick();
        if (wasDue && !node.needsPass()) {
          finished.add(node.nodeId());
        }
      }
    }
  }
}
