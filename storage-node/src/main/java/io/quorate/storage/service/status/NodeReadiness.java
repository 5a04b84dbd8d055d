package io.quorate.storage.service.status;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.machine.MachineProofs;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.admission.Verdict;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.Readiness;
import io.quorate.storage.cluster.health.Readiness.Check;
import io.quorate.storage.control.controller.ShardAssigner;
import io.quorate.storage.control.takeover.Fence;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Replay;
import io.quorate.storage.data.replica.Replica;
import io.quorate.storage.data.replica.ReplicaState;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.identity.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The node's readiness check. Startup is complete when the catalog is known and every assigned
 * replica has replayed its log and has a leader and its shards, and every voter has caught up with
 * its leader. A rollout stops the next node then, so the groups must be able to commit with this
 * one. Learners need not catch up, because no quorum depends on them.
 *
 * <p>After that, only a shutdown, a takeover, an expired catalog, the loss of all replicas or a
 * voter's download of a snapshot makes the node unready. Lag does not, since it comes and goes with
 * the load, and sending callers elsewhere does not help a group without a quorum. Thread-safe.
 */
public final class NodeReadiness {

  private final Supplier<NodeIdentity> identity;
  private final CatalogFeed feed;
  private final Replicas replicas;
  private final Optional<LiveCredentials> tls;
  private final Supplier<List<String>> linkProblems;
  private final Supplier<Optional<String>> founding;
  private final Fence fence;
  private volatile boolean started;
  private final BooleanSupplier stopping;

  public NodeReadiness(
      Supplier<NodeIdentity> identity,
      CatalogFeed feed,
      Replicas replicas,
      Optional<LiveCredentials> tls,
      Supplier<List<String>> linkProblems,
      Supplier<Optional<String>> founding,
      Fence fence,
      BooleanSupplier stopping) {
    this.fence = fence;
    this.founding = founding;
    this.linkProblems = linkProblems;
    this.stopping = stopping;
    this.tls = tls;
    this.identity = identity;
    this.feed = feed;
    this.replicas = replicas;
  }

  public Readiness current() {
    List<Check> checks = new ArrayList<>();
    boolean runs = !stopping.getAsBoolean();
    checks.add(new Check("running", runs, runs ? "running" : "the node is shutting down"));
    founding.get().ifPresent(reason -> checks.add(new Check("founding", false, reason)));
    Optional.ofNullable(fence.refusal())
        .ifPresent(refused -> checks.add(new Check("takeover", false, refused.detail())));
    Optional<CatalogView> view = feed.current();
    checks.add(
        new Check(
            "catalog",
            view.isPresent(),
            view.map(v -> "revision " + v.getRevision()).orElse("no catalog yet")));
    if (view.filter(feed.age()::isExpired).isPresent()) {
      checks.add(new Check("catalog_age", false, "older than cluster.max_catalog_age_ms"));
    }
    if (view.filter(feed::hasForeignKeys).isPresent()) {
      checks.add(new Check("signing_keys", false, CatalogFeed.FOREIGN_KEYS));
    }
    replay(checks);
    view.ifPresent(known -> membership(known, checks));
    if (view.filter(known -> Memberships.isCutOff(identity.get().nodeId(), known)).isPresent()) {
      checks.add(new Check("machine", false, Verdict.REMOVED.reason()));
    }
    if (view.isEmpty() && identity.get().isReplaced()) {
      checks.add(new Check("member", false, replaced(identity.get())));
    }
    view.ifPresent(known -> replicas(known, checks));
    // Always passes: a problem with the next certificate is only reported.
    tls.ifPresent(credentials -> checks.add(new Check("certificate", true, detail(credentials))));
    if (tls.map(LiveCredentials::certificate).filter(MachineProofs::isIn).isPresent()) {
      checks.add(new Check("machine_key", true, "in the certificate"));
    }
    return new Readiness(checks, linkProblems.get());
  }

  /** Checks membership: a joining node receives the catalog before it is listed in it. */
  private void membership(CatalogView view, List<Check> checks) {
    boolean listed = identity.get().isListedIn(view);
    boolean isReplaced = identity.get().isReplacedIn(view);
    checks.add(
        new Check(
            "member",
            listed && !isReplaced,
            isReplaced
                ? replaced(identity.get())
                : listed ? "in the cluster's catalog" : whyNotListed(view)));
  }

  private static String replaced(NodeIdentity self) {
    return "the cluster has a node "
        + self.nodeId()
        + " with another data directory. Bring that directory back, or run quorate cluster rejoin "
        + self.nodeId()
        + ". If all"
        + " nodes have lost their data, stop them, empty all their data directories, this one too,"
        + " start them again, and run quorate node --config FILE --found on one";
  }

  private String whyNotListed(CatalogView view) {
    NodeIdentity self = identity.get();
    if (self.isForgottenBy(view)) {
      return "not in the recovered catalog; its log says how it joins again with its data";
    }
    return self.peers().containsKey(self.nodeId())
        ? "removed from the cluster"
        : "not in the cluster's catalog yet; if it was rejected, its log says why";
  }

  private static String detail(LiveCredentials credentials) {
    LiveCredentials.State state = credentials.state();
    StringBuilder text = new StringBuilder("good until " + state.expiry());
    if (state.refusal() != null) {
      text.append("; the new files: ").append(state.refusal());
    }
    credentials.rejectedServers().forEach(server -> text.append("; ").append(server.detail()));
    return text.toString();
  }

  /** Log replay only blocks readiness at startup: during a later rebuild, other replicas serve. */
  private void replay(List<Check> checks) {
    long applied = 0;
    long entries = 0;
    for (Group group : replicas.serving().toList()) {
      Replay replay = group.replica().replay();
      applied += Math.min(replay.applied(), replay.entries());
      entries += replay.entries();
    }
    String detail = "applied " + applied + " of " + entries + " log entries";
    checks.add(new Check("replay", started || applied == entries, detail));
  }

  private void replicas(CatalogView view, List<Check> checks) {
    String nodeId = identity.get().nodeId();
    List<String> starting = new ArrayList<>();
    List<String> behind = new ArrayList<>();
    int assigned = 0;
    int serving = 0;
    for (GroupRecord record : view.getGroupsList()) {
      if (record.getReplicasList().contains(nodeId)) {
        assigned++;
        Optional<Group> group = replicas.serving(record.getGroupId());
        if (group.isPresent()) {
          serving++;
          if (isVoter(nodeId, record) && isBehind(group.get().replica())) {
            behind.add(record.getGroupId());
          }
        }
        if (isStarting(record.getGroupId(), group, view)) {
          starting.add(record.getGroupId());
        }
      }
    }
    if (starting.isEmpty() && behind.isEmpty()) {
      started = true;
    }
    checks.add(
        new Check(
            "replicas",
            serving > 0 || assigned == 0,
            serving + " of " + assigned + " replicas serve"));
    checks.add(
        new Check(
            "started",
            started || starting.isEmpty(),
            starting.isEmpty() ? "all groups have leaders" : "waiting for groups " + starting));
    checks.add(
        new Check(
            "caught_up",
            behind.isEmpty(),
            behind.isEmpty() ? "all voters have caught up" : "catching up in groups " + behind));
  }

  /** A replica that is being added gets its vote only when it has caught up. */
  private static boolean isVoter(String nodeId, GroupRecord group) {
    return !group.getLearnersList().contains(nodeId)
        && !Memberships.added(group.getChange()).contains(nodeId);
  }

  private boolean isBehind(RaftReplica replica) {
    return started ? replica.isDownloading() : replica.isCatchingUp();
  }

  private boolean isStarting(String groupId, Optional<Group> group, CatalogView view) {
    if (group.isPresent()) {
      return group.get().replica().leaderId() == null
          || !group.get().replica().replay().isDone()
          || (!started && !ShardAssigner.ownsItsShards(group.get(), view));
    }
    Optional<Replica> replica = replicas.find(groupId);
    return replica.isEmpty() || replica.get().state() instanceof ReplicaState.Starting;
  }
}
