package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Blockage;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A settled group for a scenario that needs an exact sequence of events. An overloaded machine can
 * cause an election at any time, which heals most faults. Such a run proves nothing, so the
 * scenario starts again with a new group. A failed assertion is never retried.
 *
 * @param term the term of the leader when the scenario starts
 */
record DirectedRun(HostileGroup group, HostileNode leader, long term, List<HostileNode> followers) {
  static final ReplicaOptions OPTIONS = new ReplicaOptions(1_000, 64L << 20, 3_000, 1_000);

  private static final int ATTEMPTS = 5;
  private static final int PATIENCE_MS = 60_000;

  private static final class Disturbed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  static void run(Path directory, int voters, Consumer<DirectedRun> scenario) {
    for (int attempt = 1; ; attempt++) {
      try (HostileGroup group = new HostileGroup(directory, voters, 1, OPTIONS)) {
        group.settle();
        HostileNode leader = Await.value(group::leader);
        List<HostileNode> followers =
            group.running().stream().filter(node -> !node.id.equals(leader.id)).toList();
        scenario.accept(
            new DirectedRun(group, leader, leader.replica().status().term(), followers));
        return;
      } catch (Disturbed e) {
        if (attempt == ATTEMPTS) {
          throw new AssertionError("an unplanned election disturbed each attempt", e);
        }
      }
    }
  }

  /** Starts the scenario again unless the condition holds. */
  static void require(boolean isUndisturbed) {
    if (!isUndisturbed) {
      throw new Disturbed();
    }
  }

  HostileNode follower() {
    return followers.get(0);
  }

  boolean hasSameLeader() {
    return leader.replica().isLeader() && leader.replica().status().term() == term;
  }

  /** Waits without sending requests, and requires that the leader stays. */
  void awaitInTerm(BooleanSupplier condition) {
    Await.until(() -> condition.getAsBoolean() || !hasSameLeader());
    require(hasSameLeader());
  }

  void serveUntil(BooleanSupplier condition) {
    boolean[] hasHeld = {false};
    group.serveUntil(
        () -> {
          hasHeld[0] = condition.getAsBoolean();
          return hasHeld[0];
        },
        PATIENCE_MS);
    assertThat(hasHeld[0]).as("%s", group).isTrue();
  }

  void commitWrite() {
    long writes = group.history.writes();
    leader.write();
    awaitInTerm(() -> group.history.writes() > writes);
  }

  /** The leader truncates its log up to its previous snapshot. */
  void writeAndSnapshot() {
    commitWrite();
    leader.replica().snapshot().toCompletableFuture().join();
  }

  void disconnect(HostileNode one, HostileNode other) {
    group.network.block(new Route(one.id, other.id), Blockage.CLOSED);
  }

  void isolate(HostileNode node) {
    group.nodes.forEach(other -> disconnect(node, other));
  }

  /** Only heartbeats, probes and snapshots reach the follower, up to a term. */
  void failEntries(HostileNode follower, long lastTerm) {
    group.network.tap((route, request) -> {
      if (route.to().equals(follower.id)
          && request instanceof AppendEntriesRequest append
          && append.getEntriesCount() > 0
          && append.getTerm() <= lastTerm) {
        throw new IOException("the entries are not sent");
      }
    });
  }
}
