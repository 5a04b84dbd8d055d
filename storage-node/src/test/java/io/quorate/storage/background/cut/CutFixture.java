package io.quorate.storage.background.cut;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.LocalLog;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Groups on fake replicas, with tenants 1 and 2: n1 leads meta, g1 and g3, and n2 leads g2. Calls
 * between the nodes are recorded.
 */
final class CutFixture implements CutRounds, AutoCloseable {
  final CatalogFeed feed = new CatalogFeed();
  final AtomicLong clockMs = new AtomicLong(1_000_000);

  /** The clock that measures rounds. It stands still unless a test advances it. */
  final AtomicLong measuredMs = new AtomicLong();

  final CutCoordinator cuts =
      new CutCoordinator(
          feed, new LeaderRounds(feed, this, () -> measuredMs.get() * 1_000_000), clockMs::get);
  final List<Integer> holdsMs = new CopyOnWriteArrayList<>();
  final List<String> calls = new CopyOnWriteArrayList<>();

  /** Runs when round two reaches n2. */
  volatile Runnable beforeConfirm = () -> {};

  /** A node that never replies. */
  volatile String paused = "";

  private final Map<String, Group> groups = new HashMap<>();
  private final Map<String, CutParticipant> participants =
      Map.of("n1", new CutParticipant(hostedBy("n1")), "n2", new CutParticipant(hostedBy("n2")));

  CutFixture(Path directory) {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(1);
    view.setCluster(ClusterRecord.newBuilder().setFormatLevel(FormatLevel.SUPPORTED.number()));
    for (String groupId : List.of("meta", "g1", "g2", "g3")) {
      view.addGroups(GroupRecord.newBuilder().setGroupId(groupId).addReplicas(nodeOf(groupId)));
      groups.put(groupId, open(groupId, directory.resolve(groupId)));
    }
    feed.publish(view.build());
  }

  private static String nodeOf(String groupId) {
    return groupId.equals("g2") ? "n2" : "n1";
  }

  private Group open(String groupId, Path directory) {
    GroupStateMachine machine =
        GroupStateMachine.open(
            groupId, directory, new InMemoryStores(), new InMemorySnapshots(), Runnable::run);
    LocalReplica replica = new LocalReplica(groupId, new LocalLog(), machine);
    GroupClock clock = new GroupClock(1_000, clockMs::get, System::nanoTime);
    Group group =
        new Group(
            replica,
            machine,
            GroupLimits.DEFAULT,
            MemoryBudget.ofHeap(),
            Runnable::run,
            clock,
            () -> false);
    group.markTime();
    await(group.propose(new Command.AssignShards(1, 0, 0, 1, true)));
    await(group.propose(new Command.AssignShards(2, 0, 0, 1, true)));
    return group;
  }

  Groups hostedBy(String nodeId) {
    return new Groups() {
      @Override
      public Optional<Group> serving(String groupId) {
        return nodeOf(groupId).equals(nodeId) ? Optional.of(group(groupId)) : Optional.empty();
      }

      @Override
      public String whyNotServing(String groupId) {
        return "not here";
      }
    };
  }

  void activate(FormatLevel level) {
    CatalogView.Builder view = feed.require().toBuilder();
    view.setRevision(view.getRevision() + 1).getClusterBuilder().setFormatLevel(level.number());
    feed.publish(view.build());
  }

  /** Runs an action when the next round two reaches n2. */
  void beforeNextConfirm(Runnable action) {
    beforeConfirm =
        () -> {
          beforeConfirm = () -> {};
          action.run();
        };
  }

  Group group(String groupId) {
    return Optional.ofNullable(groups.get(groupId)).orElseThrow();
  }

  LocalReplica replica(String groupId) {
    return (LocalReplica) group(groupId).replica();
  }

  CutParticipant participant(String nodeId) {
    return Optional.ofNullable(participants.get(nodeId)).orElseThrow();
  }

  long revision(String groupId) {
    return group(groupId).machine().position().revision();
  }

  CompletableFuture<CommandResult> put(String groupId, int tenantId) {
    byte[] key = "key".getBytes(UTF_8);
    Operation put = new Operation.Put(tenantId, 0, 1, Condition.ALWAYS, key, key);
    return group(groupId).propose(new Command.Data(put)).toCompletableFuture();
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Override
  public CompletionStage<RoundReply> observe(
      String nodeId, ObserveRequest request, long timeoutMs) {
    if (request.getHoldMs() > 0) {
      holdsMs.add(request.getHoldMs());
    }
    calls.add((request.getHoldMs() > 0 ? "hold " : "observe ") + nodeId);
    return nodeId.equals(paused) ? new CompletableFuture<>() : participant(nodeId).observe(request);
  }

  @Override
  public CompletionStage<RoundReply> confirm(
      String nodeId, ConfirmRequest request, long timeoutMs) {
    calls.add("confirm " + nodeId);
    if (nodeId.equals(paused)) {
      return new CompletableFuture<>();
    }
    return CompletableFuture.runAsync(
            nodeId.equals("n2") ? beforeConfirm : () -> {}, Thread.ofPlatform().daemon()::start)
        .thenCompose(done -> participant(nodeId).confirm(request));
  }

  @Override
  public void close() {
    groups.values().forEach(Group::close);
  }
}
