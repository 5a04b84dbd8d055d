package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.RaftReplica.Proposal;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import io.quorate.storage.data.raft.jraft.TestCluster.TestNode;
import io.quorate.storage.data.raft.log.GroupLog;
import io.quorate.storage.data.raft.log.LogDamage;
import io.quorate.storage.data.raft.log.LogDamageException;
import io.quorate.storage.data.raft.log.SharedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes in this process, over the real transport and log. */
class ClusterTest {
  private static final String G = "g1";
  private static final List<String> ONE = List.of(G);
  private static final ReplicaOptions FAST = TestOptions.withElectionTimeoutMs(300);

  @TempDir Path directory;

  @Test
  void threeNodesElectReplicateAndRead() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      TestNode leader = cluster.leader(G);
      long inlineTasks = ReplicationExecutor.inlineTasks();
      for (int i = 0; i < 100; i++) {
        cluster.write(G, "e" + i);
      }
      assertThat(ReplicationExecutor.inlineTasks())
          .as("replicators that were notified on the apply queue's thread")
          .isGreaterThan(inlineTasks);
      TestCluster.read(leader.replicas.get(G)).get(5, TimeUnit.SECONDS);
      assertThat(leader.machines.get(G).entries()).hasSize(100).startsWith("e0", "e1");
      for (TestNode node : cluster.nodes()) {
        Await.until(() -> node.machines.get(G).count() == 100);
        assertThat(node.replicas.get(G).leaderId()).isEqualTo(leader.id);
      }
    }
  }

  /** JRaft itself knows only intervals that divide the election timeout, which 80 does not. */
  @ParameterizedTest
  @ValueSource(ints = {30, 80})
  void anIdleLeaderTimesItsHeartbeatsOnTheEventLoop(int heartbeatMs) {
    ReplicaOptions options =
        new ReplicaOptions(
            FAST.electionTimeoutMs(),
            FAST.snapshotAfterLogBytes(),
            FAST.copyIdleTimeoutMs(),
            FAST.stallTimeoutMs(),
            heartbeatMs,
            FAST.batchBytes());
    try (TestCluster cluster = new TestCluster(directory, 2, ONE, options)) {
      Set<Object> timers = new HashSet<>();
      Await.until(() -> {
        NodeImpl node =
            (NodeImpl) NodeManager.getInstance().get(G, PeerIds.of(cluster.leader(G).id));
        PrivateField.REPLICATORS.of(node).listReplicators().stream()
            .map(id -> PrivateField.HEARTBEAT_TIMER.of((Replicator) id.getData()))
            .filter(io.netty.util.concurrent.Future.class::isInstance)
            .forEach(timers::add);
        // More than it takes until the group counts as idle.
        return timers.size() >= 20;
      });
    }
  }

  @Test
  void whatWasMadeInAnotherTermIsRefusedBeforeTheLog() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      cluster.write(G, "first");
      RaftReplica leader = cluster.leader(G).replicas.get(G);
      long lastIndex = leader.status().logLastIndex();
      CompletableFuture<Long> result = new CompletableFuture<>();
      leader.propose(new byte[1], leader.status().term() - 1, TestCluster.proposal(result));
      assertThatThrownBy(() -> result.get(60, TimeUnit.SECONDS))
          .hasMessageContaining(Rejection.NOT_LEADER.name());
      assertThat(leader.status().logLastIndex()).isEqualTo(lastIndex);
    }
  }

  @Test
  void aRequestToAnUnknownReplicaGetsAnError() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, ONE, FAST)) {
      TestNode from = cluster.leader(G);
      CompletableFuture<Object> reply = new CompletableFuture<>();
      RaftMessage type = RaftMessage.TIMEOUT_NOW;
      TimeoutNowRequest request =
          TimeoutNowRequest.newBuilder()
              .setGroupId("nobody")
              .setServerId("a:1")
              .setPeerId("b:1")
              .setTerm(1)
              .build();
      PendingCall call =
          new PendingCall(type, (result, error) -> reply.complete(result), Runnable::run);
      String to = cluster.follower(G).id;
      from.engine.transport().call(to, type.number(), request, false, call, 5_000);
      assertThat(reply.get(10, TimeUnit.SECONDS))
          .isInstanceOfSatisfying(
              ErrorResponse.class,
              e -> assertThat(e.getErrorCode()).isEqualTo(RaftError.ENOENT.getNumber()));
    }
  }

  @Test
  void followersRefuseProposalsAndReads() {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      RaftReplica follower = cluster.follower(G).replicas.get(G);
      assertThat(follower.isLeader()).isFalse();
      List<Rejection> rejections = new ArrayList<>();
      follower.propose(
          new byte[1],
          follower.status().term(),
          new Proposal() {
            @Override
            public void rejected(Rejection reason, String detail) {
              rejections.add(reason);
            }

            @Override
            public void lost(String detail) {
              throw new AssertionError();
            }
          });
      assertThat(rejections).containsExactly(Rejection.NOT_LEADER);
      assertThatThrownBy(() -> TestCluster.read(follower).get(5, TimeUnit.SECONDS))
          .hasMessageContaining("NOT_LEADER");
    }
  }

  @Test
  void aRestartedFollowerCatchesUp() {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      cluster.write(G, "before");
      String id = cluster.follower(G).id;
      cluster.stop(id);
      for (int i = 0; i < 50; i++) {
        cluster.write(G, "e" + i);
      }
      TestNode again = cluster.start(id);
      Await.until(() -> again.machines.get(G).count() == 51);
      assertThat(again.machines.get(G).entries()).startsWith("before", "e0").endsWith("e49");
    }
  }

  @Test
  void theOthersElectWhenTheLeaderGoes() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      TestNode old = cluster.leader(G);
      cluster.write(G, "a");
      cluster.stop(old.id);
      cluster.write(G, "b");
      TestNode leader = cluster.leader(G);
      assertThat(leader.id).isNotEqualTo(old.id);
      TestCluster.read(leader.replicas.get(G)).get(5, TimeUnit.SECONDS);
      assertThat(leader.machines.get(G).entries()).containsExactly("a", "b");
      TestNode again = cluster.start(old.id);
      Await.until(() -> again.machines.get(G).count() == 2);
    }
  }

  /** The other tests count entries, and a busy machine can cause an election during any write. */
  @Test
  void aWriteThatADeposedLeaderCommittedIsNotRepeated() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, TestOptions.STABLE_LEADER)) {
      cluster.write(G, "a");
      TestNode old = cluster.leader(G);
      TestNode next = cluster.follower(G);
      CompletableFuture<Void> stalled = new CompletableFuture<>();
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      old.machines
          .get(G)
          .beforeEntry(entry -> {
            stalled.complete(null);
            resumed.join();
          });
      CompletableFuture<Long> write;
      try {
        var _ = TestCluster.propose(old.replicas.get(G), "stall");
        stalled.get(5, TimeUnit.SECONDS);
        write =
            CompletableFuture.supplyAsync(
                () -> cluster.write(G, "b"), Thread.ofPlatform().daemon()::start);
        Await.until(() -> next.machines.get(G).entries().contains("b"));
        var _ = old.replicas.get(G).transferLeadership(next.id);
        Await.until(write::isDone);
      } finally {
        resumed.complete(null);
      }
      long index = write.get();
      Await.until(() -> next.machines.get(G).appliedIndex() >= index);
      assertThat(next.machines.get(G).entries()).containsExactly("a", "stall", "b");
    }
  }

  @Test
  void leadershipIsTransferred() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      cluster.write(G, "a");
      TestNode leader = cluster.leader(G);
      String target = cluster.follower(G).id;
      RaftReplica replica = leader.replicas.get(G);
      Await.until(() ->
          replica.status().members().stream()
              .allMatch(m -> m.alive() && m.matchIndex() == replica.status().logLastIndex()));
      assertThat(replica.transferLeadership(target).toCompletableFuture().get(5, TimeUnit.SECONDS))
          .isEqualTo(target);
      assertThat(cluster.leader(G).id).isEqualTo(target);
      assertThat(replica.isLeader()).isFalse();
      assertThatThrownBy(
              () -> replica.transferLeadership(null).toCompletableFuture().get(5, TimeUnit.SECONDS))
          .cause()
          .isInstanceOfSatisfying(
              QuorateException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
      cluster.write(G, "b");
      String third =
          cluster
              .leader(G)
              .replicas
              .get(G)
              .transferLeadership(null)
              .toCompletableFuture()
              .get(5, TimeUnit.SECONDS);
      assertThat(third).isNotEqualTo(target);
    }
  }

  @Test
  void aFollowerThatLagsBehindTheLogGetsASnapshot() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      cluster.write(G, "a");
      String id = cluster.follower(G).id;
      cluster.stop(id);
      // Of both, since either may lead when the third comes back.
      List<RaftReplica> others =
          cluster.nodes().stream().map(node -> node.replicas.get(G)).toList();
      // The log is kept back to the snapshot before the newest.
      for (int round = 0; round < 3; round++) {
        for (int i = 0; i < 30; i++) {
          cluster.write(G, "r" + round + "e" + i + "x".repeat(20_000));
        }
        int written = 1 + 30 * (round + 1);
        for (TestNode node : cluster.nodes()) {
          Await.until(() -> node.machines.get(G).count() == written);
          node.replicas.get(G).snapshot().toCompletableFuture().get(10, TimeUnit.SECONDS);
        }
      }
      assertThat(others).allMatch(replica -> replica.status().snapshotIndex() > 80);
      Await.until(() -> others.stream().allMatch(replica -> replica.status().logFirstIndex() > 30));
      TestNode again = cluster.start(id);
      Await.until(() -> again.machines.get(G).count() == 91);
      assertThat(again.machines.get(G).snapshotsLoaded()).isPositive();
      assertThat(again.machines.get(G).entries())
          .isEqualTo(cluster.leader(G).machines.get(G).entries());
      // Without a leader, it reports the snapshot as the end of its log.
      Await.until(() -> again.replicas.get(G).status().logFirstIndex() > 30);
      again.vanish();
      again.replicas.remove(G).close();
      LogEnd end = LogEnd.of(again.log, G, directory.resolve(id).resolve(G));
      again.open(G);
      RaftReplica.Status alone = again.replicas.get(G).status();
      assertThat(alone.logLastTerm()).isPositive();
      assertThat(end).isEqualTo(new LogEnd(alone.logLastTerm(), alone.logLastIndex()));
      // What it installed survives its restart, on an empty log.
      cluster.stop(id);
      cluster.write(G, "z");
      TestNode third = cluster.start(id);
      Await.until(() -> third.machines.get(G).count() == 92);
      assertThat(third.log.damages()).isEmpty();
    }
  }

  /** A JRaft node whose log storage did not start can't be shut down: it must not get that far. */
  @Test
  void aLogThatCanNotBeReadFailsBeforeJRaftStarts() {
    SharedLog shared = SharedLog.open(directory);
    shared.create(G);
    assertThat(Entries.open(shared, G).appendEntry(Entries.members(1, 1, "n1"))).isTrue();
    GroupLog log = shared.openGroup(G);
    shared.close();
    assertThatThrownBy(() -> new JRaftLogStorage(log)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aStopEndsAReplayBetweenEntriesAndTheNextStartContinuesIt() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, ONE, FAST)) {
      for (int i = 0; i < 100; i++) {
        cluster.write(G, "e" + i);
      }
      TestNode node = cluster.leader(G);
      List<String> written = node.machines.get(G).entries();
      node.replicas.remove(G).close();

      ToyMachine machine = new ToyMachine();
      CompletableFuture<RaftReplica> opened = new CompletableFuture<>();
      CompletableFuture<Void> closed = new CompletableFuture<>();
      AtomicReference<CompletableFuture<Void>> snapshot = new AtomicReference<>();
      machine.beforeEntry(entry -> {
        if (entry.equals("e10")) {
          // Retried until the stop: JRaft counts no entry as applied yet.
          snapshot.set(opened.join().snapshot().toCompletableFuture());
          closed.completeAsync(() -> {
            opened.join().close();
            return null;
          });
          Await.until(() -> rejection(opened.join()) == Rejection.SHUTTING_DOWN);
          Await.until(() -> snapshot.get().isDone());
        }
      });
      opened.complete(node.open(G, machine));
      closed.get(30, TimeUnit.SECONDS);
      assertThat(machine.entries()).isEqualTo(written.subList(0, 11));
      assertThat(machine.failure()).isNull();
      assertThatThrownBy(() -> snapshot.get().get(5, TimeUnit.SECONDS))
          .cause()
          .isInstanceOfSatisfying(
              QuorateException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));

      machine.beforeEntry(entry -> {});
      node.replicas.put(G, node.open(G, machine));
      Await.until(() -> machine.count() == 100);
      assertThat(machine.entries()).isEqualTo(written);
      cluster.write(G, "later");
    }
  }

  /** Whichever close returns first lets its caller unmap the store. */
  @Test
  void aSecondCloseWaitsForTheApplyThreadToo() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, ONE, FAST)) {
      cluster.write(G, "e");
      TestNode node = cluster.leader(G);
      node.replicas.remove(G).close();
      CompletableFuture<Void> applying = new CompletableFuture<>();
      CompletableFuture<Void> resume = new CompletableFuture<>();
      ToyMachine machine = new ToyMachine();
      machine.beforeEntry(entry -> {
        applying.complete(null);
        resume.join();
      });
      RaftReplica replica = node.open(G, machine);
      Thread first = new Thread(replica::close);
      Thread second = new Thread(replica::close);
      try {
        applying.get(30, TimeUnit.SECONDS);
        first.start();
        Await.until(() -> rejection(replica) == Rejection.SHUTTING_DOWN);

        second.start();
        Await.until(() -> second.getState() != Thread.State.RUNNABLE);

        assertThat(second.isAlive()).isTrue();
      } finally {
        resume.complete(null);
        first.join();
        second.join();
      }
    }
  }

  private static @Nullable Rejection rejection(RaftReplica replica) {
    AtomicReference<Rejection> rejection = new AtomicReference<>();
    replica.propose(
        new byte[1],
        -1,
        new Proposal() {
          @Override
          public void rejected(Rejection reason, String detail) {
            rejection.set(reason);
          }

          @Override
          public void lost(String detail) {}
        });
    return rejection.get();
  }

  @Test
  void aLogWhoseSnapshotIsGoneDoesNotStart() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, ONE, FAST)) {
      RaftReplica replica = cluster.leader(G).replicas.get(G);
      for (int i = 0; i < 3; i++) {
        cluster.write(G, "e" + i);
        replica.snapshot().toCompletableFuture().get(10, TimeUnit.SECONDS);
      }
      Await.until(() -> replica.status().logFirstIndex() > 1);
      TestNode node = cluster.leader(G);
      replica.close();
      node.replicas.remove(G);
      Path snapshots = directory.resolve(node.id).resolve(G).resolve("snapshot");
      try (var files = Files.list(snapshots)) {
        for (Path snapshot : files.toList()) {
          Files.move(snapshot, directory.resolve("gone-" + snapshot.getFileName()));
        }
      }
      assertThatThrownBy(() -> node.open(G))
          .isInstanceOfSatisfying(
              LogDamageException.class,
              e -> assertThat(e.damage().kind()).isEqualTo(LogDamage.Kind.SNAPSHOT_MISSING));
    }
  }

  @Test
  void statusShowsMembersAndPositions() {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      for (int i = 0; i < 10; i++) {
        cluster.write(G, "e" + i);
      }
      // Elections are quick here, so a busy machine may change the leader between two looks.
      AtomicReference<RaftReplica.Status> caughtUp = new AtomicReference<>();
      Await.until(() -> {
        RaftReplica.Status seen = cluster.leader(G).replicas.get(G).status();
        caughtUp.set(seen);
        // A write's answer comes before JRaft counts its entry as applied.
        return seen.role().equals("leader")
            && seen.appliedIndex() >= 11
            && seen.committedIndex() == seen.logLastIndex()
            && seen.members().stream()
                .allMatch(m -> m.alive() && m.matchIndex() >= seen.appliedIndex());
      });
      RaftReplica.Status status = caughtUp.get();
      assertThat(status.members()).hasSize(3).noneMatch(Member::learner);
      AtomicReference<RaftReplica.Status> following = new AtomicReference<>();
      Await.until(() -> {
        following.set(cluster.follower(G).replicas.get(G).status());
        return following.get().role().equals("follower");
      });
      RaftReplica.Status follower = following.get();
      assertThat(follower.members()).hasSize(3);
    }
  }

  @Test
  void aReplicaWhoseSnapshotFailsServesOn() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      cluster.write(G, "a");
      TestNode leader = cluster.leader(G);
      leader.machines.get(G).disk =
          CompletableFuture.failedFuture(new IOException("no space left"));
      assertThatThrownBy(() ->
              leader.replicas.get(G).snapshot().toCompletableFuture().get(10, TimeUnit.SECONDS))
          .hasMessageContaining("no space left");
      cluster.write(G, "b");
      assertThat(cluster.leader(G)).isEqualTo(leader);

      leader.machines.get(G).disk = CompletableFuture.completedFuture(null);
      leader.replicas.get(G).snapshot().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void aSnapshotThatIsDueDuringAnotherOneFollowsIt() throws Exception {
    ReplicaOptions often = new ReplicaOptions(FAST.electionTimeoutMs(), 10_000);
    try (TestCluster cluster = new TestCluster(directory, 1, ONE, often)) {
      TestNode node = cluster.leader(G);
      JRaftReplica replica = (JRaftReplica) node.replicas.get(G);
      CompletableFuture<Void> disk = new CompletableFuture<>();
      node.machines.get(G).disk = disk;
      cluster.write(G, "a".repeat(20_000));
      replica.tick();
      cluster.write(G, "b".repeat(60_000));
      replica.tick();
      disk.complete(null);
      Await.until(() -> {
        replica.tick();
        RaftReplica.Status status = replica.status();
        return status.snapshotIndex() == status.appliedIndex();
      });
    }
  }

  @Test
  void entriesFromBeforeARestartCountTowardsTheNextSnapshot() {
    ReplicaOptions often = new ReplicaOptions(FAST.electionTimeoutMs(), 10_000);
    try (TestCluster cluster = new TestCluster(directory, 1, ONE, often)) {
      cluster.write(G, "a".repeat(6_000));
      TestNode node = cluster.leader(G);
      node.replicas.remove(G).close();
      node.open(G);
      JRaftReplica replica = (JRaftReplica) node.replicas.get(G);
      replica.tick();
      cluster.write(G, "b".repeat(6_000));
      Await.until(() -> {
        replica.tick();
        return replica.status().snapshotIndex() > 0;
      });
    }
  }

  @Test
  void aStateMachineThatThrowsStopsItsReplicaForGood() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, ONE, FAST)) {
      TestNode leader = cluster.leader(G);
      CompletableFuture<Long> result = TestCluster.propose(leader.replicas.get(G), "poison");
      assertThatThrownBy(() -> result.get(10, TimeUnit.SECONDS)).hasMessageContaining("lost");
      Await.until(() -> leader.machines.get(G).failure() != null);
      assertThat(leader.replicas.get(G).isLeader()).isFalse();
      assertThat(leader.replicas.get(G).status().role()).isEqualTo("failed");
      assertThatThrownBy(
              () -> TestCluster.propose(leader.replicas.get(G), "x").get(5, TimeUnit.SECONDS))
          .hasMessageContaining("FAILED");
    }
  }

  @Test
  void sixteenGroupsLiveOnThreeNodes() {
    List<String> groups = IntStream.rangeClosed(1, 16).mapToObj(i -> "g" + i).toList();
    try (TestCluster cluster = new TestCluster(directory, 3, groups, FAST)) {
      for (String group : groups) {
        cluster.write(group, "in " + group);
      }
      String follower = cluster.follower(groups.get(0)).id;
      cluster.stop(follower);
      for (String group : groups) {
        cluster.write(group, "again in " + group);
      }
      TestNode again = cluster.start(follower);
      for (String group : groups) {
        Await.until(() -> again.machines.get(group).count() == 2);
        assertThat(again.machines.get(group).entries())
            .containsExactly("in " + group, "again in " + group);
      }
    }
  }
}
