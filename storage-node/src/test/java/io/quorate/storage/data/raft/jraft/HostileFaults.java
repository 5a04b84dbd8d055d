package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.HostileNode.ELECTION_TIMEOUT_MS;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Blockage;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Route;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * The faults of a run. Faults at random times rarely hit a window of one message, so most of these
 * steer towards a risky moment, and leave the details to the seed. Clients are served meanwhile.
 */
record HostileFaults(HostileGroup group, Random random) {
  /** Long enough for the other side of a partition to elect a leader and to write. */
  private static final int FAILOVER_MS = 4 * ELECTION_TIMEOUT_MS;

  enum Kind {
    PARTITION,
    CRASHES,
    NEW_MEMBERS,
    PARTITION_IN_JOINT_CONFIGURATION,
    RETURN_DURING_TRUNCATION,
    LOST_ACKNOWLEDGEMENTS,
    FAILED_TRANSFER,
    /** JRaft's own copier fails a follower whose leader dies during a download. */
    CRASH_DURING_DOWNLOAD,
    /** A follower returns with an empty log to a leader that remembers its old one. */
    LOST_DISK,
    /** The leader hands over while its disk or its apply thread hangs. */
    SICK_LEADER
  }

  void inject(Kind kind) {
    Runnable fault =
        switch (kind) {
          case PARTITION -> this::partition;
          case CRASHES -> this::crashes;
          case NEW_MEMBERS -> this::newMembers;
          case PARTITION_IN_JOINT_CONFIGURATION -> this::partitionInJointConfiguration;
          case RETURN_DURING_TRUNCATION -> this::returnDuringTruncation;
          case LOST_ACKNOWLEDGEMENTS -> this::lostAcknowledgements;
          case FAILED_TRANSFER -> this::failedTransfer;
          case CRASH_DURING_DOWNLOAD -> this::crashDuringDownload;
          case LOST_DISK -> this::lostDisk;
          case SICK_LEADER -> this::sickLeader;
        };
    fault.run();
  }

  /** Delays the syncs of some nodes by up to three election timeouts, until the group settles. */
  void slowDisks() {
    shuffled(group.nodes).stream()
        .limit(1 + random.nextInt(group.nodes.size()))
        .forEach(node -> node.delaySyncs(random.nextInt(3 * ELECTION_TIMEOUT_MS)));
  }

  private void sickLeader() {
    HostileNode leader = leader();
    if (random.nextBoolean()) {
      leader.delaySyncs(HostileNode.HANGS);
    } else {
      leader.delayApplying(HostileNode.HANGS);
    }
    group.serve(FAILOVER_MS + random.nextInt(FAILOVER_MS));
    leader.recover();
  }

  private void partition() {
    Set<String> side =
        ids(shuffled(group.running()).stream().limit(1 + random.nextInt(2)).toList());
    Blockage blockage = any(List.of(Blockage.values()));
    if (random.nextInt(3) == 0) {
      routesFrom(side).forEach(route -> group.network.block(route, blockage));
    } else {
      separate(side, blockage);
    }
    group.serve(random.nextInt(FAILOVER_MS));
    truncateLog(any(group.running()));
  }

  private void crashes() {
    List<HostileNode> victims =
        shuffled(group.running()).stream().limit(1 + random.nextInt(3)).toList();
    for (HostileNode victim : victims) {
      var _ = victim.replica().snapshot();
      group.serve(random.nextInt(30));
      if (random.nextInt(3) == 0) {
        victim.reopenReplica();
      } else {
        victim.crash(random.nextBoolean());
      }
    }
    group.serve(random.nextInt(FAILOVER_MS));
    victims.forEach(HostileNode::start);
  }

  /** Any members, so a change can add, remove, replace, promote and demote, or cancel another. */
  private void newMembers() {
    List<HostileNode> nodes = shuffled(group.nodes);
    int voters = any(List.of(1, 2, 3, 3, 3, 4, 5));
    int members = Math.min(nodes.size(), voters + random.nextInt(2));
    group.want(ids(nodes.subList(0, voters)), ids(nodes.subList(voters, members)));
    group.serve(random.nextInt(2 * ELECTION_TIMEOUT_MS));
  }

  /** Leaves the leader with the voters that are joining, as it sends the joint configuration. */
  private void partitionInJointConfiguration() {
    HostileNode leader = leader();
    Blockage blockage = any(List.of(Blockage.CLOSED, Blockage.SILENT));
    AtomicBoolean isSeparated = new AtomicBoolean();
    group.network.tap((route, request) -> {
      if (request instanceof AppendEntriesRequest append) {
        for (EntryMeta entry : append.getEntriesList()) {
          if (entry.getOldPeersCount() > 0 && !isSeparated.getAndSet(true)) {
            Set<String> side = new HashSet<>(Set.of(route.from()));
            entry.getPeersList().stream()
                .filter(peer -> !entry.getOldPeersList().contains(peer))
                .forEach(peer -> side.add(peer.substring(0, peer.indexOf(':'))));
            separate(side, blockage);
          }
        }
      }
    });
    Set<String> voters = new HashSet<>(Set.of(leader.id));
    voters.addAll(ids(shuffled(group.nodes).subList(0, random.nextInt(4))));
    group.want(voters, Set.of());
    group.serveUntil(isSeparated::get, FAILOVER_MS);
    group.serve(FAILOVER_MS);
    if (random.nextBoolean()) {
      leader.reopenReplica();
    }
  }

  /** A follower's first replies to a new leader arrive after that leader has truncated its log. */
  private void returnDuringTruncation() {
    HostileNode follower = follower();
    separate(Set.of(follower.id), Blockage.CLOSED);
    transferLeadership();
    routesFrom(Set.of(follower.id))
        .forEach(route -> {
          group.network.block(route, Blockage.HELD);
          group.network.unblock(route.back());
        });
    group.serve(ELECTION_TIMEOUT_MS / 2);
    truncateLog(leader());
    group.network.heal();
    group.serve(ELECTION_TIMEOUT_MS / 2);
  }

  /** The leader truncates entries that a follower has applied, but whose replies never arrive. */
  private void lostAcknowledgements() {
    HostileNode leader = leader();
    Route replies = new Route(follower().id, leader.id);
    group.network.block(replies, Blockage.HELD);
    group.serve(30);
    truncateLog(leader);
    group.serve(ELECTION_TIMEOUT_MS);
    group.network.block(replies, Blockage.CLOSED);
  }

  /** A leader that has never reached one follower fails to hand over to another. */
  private void failedTransfer() {
    separate(Set.of(follower().id), Blockage.CLOSED);
    transferLeadership();
    group.serve(ELECTION_TIMEOUT_MS / 2);
    HostileNode leader = leader();
    routesFrom(Set.of(leader.id)).stream()
        .filter(route -> group.network.isOpen(route))
        .forEach(route -> group.network.block(route, Blockage.SILENT));
    var _ = leader.replica().transferLeadership(null);
    group.serve(ELECTION_TIMEOUT_MS / 3);
    routesFrom(Set.of(leader.id)).stream()
        .filter(route -> group.network.isOpen(route))
        .forEach(group.network::unblock);
    group.serve(ELECTION_TIMEOUT_MS);
  }

  private void crashDuringDownload() {
    HostileNode follower = follower();
    separate(Set.of(follower.id), Blockage.CLOSED);
    group.serve(50);
    truncateLog(leader());
    group.network.heal();
    AtomicBoolean isDownloading = new AtomicBoolean();
    group.network.tap((route, request) -> {
      if (request instanceof GetFileRequest && isDownloading.getAndSet(true)) {
        group.network.block(route, Blockage.HELD);
      }
    });
    group.serveUntil(isDownloading::get, FAILOVER_MS);
    HostileNode victim = random.nextBoolean() ? follower : leader();
    victim.crash(random.nextBoolean());
    victim.start();
  }

  /** Only a learner may lose its disk: Raft is unsafe if a replica forgets its votes. */
  private void lostDisk() {
    group.nodes.stream()
        .filter(node -> !group.mayHaveVoted(node))
        .findFirst()
        .ifPresent(this::loseDisk);
  }

  private void loseDisk(HostileNode learner) {
    group.want(group.voters(), Set.of(learner.id));
    group.serve(ELECTION_TIMEOUT_MS);
    truncateLog(leader());
    learner.loseDisk();
    learner.start();
  }

  private void transferLeadership() {
    group.serve(ELECTION_TIMEOUT_MS / 3);
    await(leader().replica().transferLeadership(null).toCompletableFuture());
    group.serveUntil(() -> group.leader().isPresent(), FAILOVER_MS);
  }

  /** A snapshot truncates the log up to the previous one. */
  private void truncateLog(HostileNode node) {
    snapshot(node);
    group.serve(40);
    snapshot(node);
  }

  private void snapshot(HostileNode node) {
    await(node.replica().snapshot().toCompletableFuture());
  }

  /** An action may fail or hang during a fault. Only the end of the round is judged. */
  private void await(CompletableFuture<?> action) {
    group.serveUntil(action::isDone, 2 * ELECTION_TIMEOUT_MS);
  }

  private void separate(Set<String> side, Blockage blockage) {
    for (Route route : routesFrom(side)) {
      group.network.block(route, blockage);
      group.network.block(route.back(), blockage);
    }
  }

  private List<Route> routesFrom(Set<String> side) {
    return group.nodes.stream()
        .filter(other -> !side.contains(other.id))
        .flatMap(other -> side.stream().map(from -> new Route(from, other.id)))
        .toList();
  }

  /** The leader, or any running node if there is none. */
  private HostileNode leader() {
    HostileNode fallback = any(group.running());
    return group.leader().orElse(fallback);
  }

  private HostileNode follower() {
    HostileNode leader = leader();
    return shuffled(group.nodes).stream()
        .filter(node -> node.isUp() && group.isMember(node) && !node.id.equals(leader.id))
        .findFirst()
        .orElse(leader);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private List<HostileNode> shuffled(List<HostileNode> nodes) {
    List<HostileNode> copy = new ArrayList<>(nodes);
    Collections.shuffle(copy, random);
    return copy;
  }

  private static Set<String> ids(List<HostileNode> nodes) {
    return nodes.stream().map(node -> node.id).collect(Collectors.toSet());
  }
}
