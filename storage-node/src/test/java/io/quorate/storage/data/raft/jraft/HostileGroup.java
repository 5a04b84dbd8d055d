package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.RaftReplica.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A group on five nodes of a {@link HostileNetwork}, with its clients and its controller. Both act
 * once per tick. Waits count ticks instead of time, so they grow on an overloaded machine.
 *
 * <p>Confined to the thread of its run.
 */
final class HostileGroup implements AutoCloseable {
  static final int TICK_MS = 10;

  private static final int NODES = 5;

  /** Longer than a promoted learner needs to start its first election. */
  private static final int MAX_TICKS_WITHOUT_PROGRESS = 2_000;

  private static final int MAX_TICKS_TO_SETTLE = 12_000;

  /** JRaft's registry of nodes is static, so all groups of a process need different node ids. */
  private static final AtomicInteger GROUPS = new AtomicInteger();

  final HostileNetwork network;
  final AppendHistory history;
  final List<HostileNode> nodes = new ArrayList<>();
  private final AtomicReference<String> violation = new AtomicReference<>();
  private final Random random;
  private final Set<String> everVoters = new HashSet<>();
  private Set<String> voters = Set.of();
  private Set<String> learners = Set.of();

  HostileGroup(Path directory, int founders, long seed) {
    this(directory, founders, seed, HostileNode.OPTIONS);
  }

  HostileGroup(Path directory, int founders, long seed, ReplicaOptions options) {
    random = new Random(seed);
    network = new HostileNetwork(new Random(random.nextLong()), this::violated);
    history = new AppendHistory(this::violated);
    String prefix = "h" + GROUPS.incrementAndGet() + "n";
    List<String> ids = IntStream.rangeClosed(1, NODES).mapToObj(n -> prefix + n).toList();
    List<String> first = ids.subList(0, founders);
    for (String id : ids) {
      List<String> known = first.contains(id) ? first : List.of();
      nodes.add(new HostileNode(id, directory.resolve(id), network, history, known, options));
    }
    want(Set.copyOf(first), Set.of());
  }

  private void violated(String what) {
    violation.compareAndSet(null, what);
  }

  Set<String> voters() {
    return voters;
  }

  boolean isMember(HostileNode node) {
    return voters.contains(node.id) || learners.contains(node.id);
  }

  boolean mayHaveVoted(HostileNode node) {
    return everVoters.contains(node.id);
  }

  /** Sets the wanted members, even while the change to the previous ones is in progress. */
  void want(Set<String> nextVoters, Set<String> nextLearners) {
    voters = nextVoters;
    learners = nextLearners;
    everVoters.addAll(voters);
    nodes.stream().filter(this::isMember).forEach(HostileNode::start);
  }

  List<HostileNode> running() {
    return nodes.stream().filter(HostileNode::isUp).toList();
  }

  Optional<HostileNode> leader() {
    return running().stream()
        .filter(node -> node.replica().isLeader())
        .max(Comparator.comparingLong(node -> node.replica().status().term()));
  }

  /** Sends reads and writes for a time. */
  void serve(int ms) {
    serveUntil(() -> false, ms);
  }

  void serveUntil(BooleanSupplier isDone, int maxMs) {
    for (int ms = 0; ms < maxMs && !isDone.getAsBoolean(); ms += TICK_MS) {
      sendRequests();
      tick();
    }
  }

  /** Every replica that believes that it leads gets requests, and sometimes a follower. */
  private void sendRequests() {
    for (HostileNode node : running()) {
      boolean leads = node.replica().isLeader();
      if (leads && random.nextBoolean()) {
        node.write();
      }
      if (random.nextInt(leads ? 4 : 40) == 0) {
        node.read();
      }
    }
  }

  private void tick() {
    for (HostileNode node : running()) {
      if (node.machine().failure() != null) {
        throw new AssertionError("failed replica: " + node.id, node.machine().failure());
      }
      if (node.replica().isLeader() && !hasWantedMembers(node.replica().status())) {
        node.changeMembers(voters, learners);
      }
    }
    LockSupport.parkNanos(TICK_MS * 1_000_000L);
    checkHistory();
  }

  private void checkHistory() {
    if (violation.get() != null) {
      throw new AssertionError(violation.get());
    }
  }

  /** Ends all faults, and waits until all members have caught up without further requests. */
  void settle() {
    network.setQuality(HostileNetwork.Quality.SOUND);
    network.heal();
    nodes.forEach(HostileNode::recover);
    // A former member can still be needed for a quorum.
    nodes.stream().filter(node -> isMember(node) || mayHaveVoted(node)).forEach(HostileNode::start);
    await("stuck replica", this::hasSettled);
  }

  /** Checks that the group serves, and that all members end with the same list. */
  void finish() {
    long writes = history.writes();
    long reads = history.reads();
    await(
        "no service",
        () -> {
          sendRequests();
          return history.writes() > writes && history.reads() > reads;
        });
    long leastLength = history.beginRead();
    await("stuck replica", this::hasSettled);
    nodes.stream()
        .filter(this::isMember)
        .forEach(node -> history.checkFinal(node.id, leastLength, node.machine().entries()));
    checkHistory();
  }

  private void await(String problem, BooleanSupplier isDone) {
    long position = -1;
    int idleTicks = 0;
    for (int ticks = 0; !isDone.getAsBoolean(); ticks++) {
      long next =
          running().stream()
              .map(node -> node.replica().status())
              .mapToLong(status -> status.term() + status.appliedIndex())
              .sum();
      idleTicks = next == position ? idleTicks + 1 : 0;
      position = next;
      if (idleTicks > MAX_TICKS_WITHOUT_PROGRESS || ticks > MAX_TICKS_TO_SETTLE) {
        throw new AssertionError(problem + ": " + this);
      }
      tick();
    }
  }

  private boolean hasSettled() {
    return leader()
        .map(leader -> leader.replica().status())
        .filter(this::hasWantedMembers)
        .filter(leader ->
            nodes.stream()
                .filter(this::isMember)
                .map(node -> node.replica().status())
                .allMatch(member ->
                    member.term() == leader.term()
                        && member.appliedIndex() >= leader.logLastIndex()))
        .isPresent();
  }

  private boolean hasWantedMembers(Status status) {
    return status.oldVoters().isEmpty()
        && ids(status, false).equals(voters)
        && ids(status, true).equals(learners);
  }

  private static Set<String> ids(Status status, boolean ofLearners) {
    return status.members().stream()
        .filter(member -> member.learner() == ofLearners)
        .map(Member::nodeId)
        .collect(Collectors.toSet());
  }

  @Override
  public String toString() {
    return "voters="
        + voters
        + " learners="
        + learners
        + running().stream().map(node -> "\n  " + node.describe()).collect(Collectors.joining());
  }

  @Override
  public void close() {
    nodes.forEach(HostileNode::loseDisk);
    network.close();
  }
}
