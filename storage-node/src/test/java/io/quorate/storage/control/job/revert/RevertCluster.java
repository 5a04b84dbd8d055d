package io.quorate.storage.control.job.revert;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.control.job.backup.BackupHolds;
import io.quorate.storage.control.job.move.MoveCatalog;
import io.quorate.storage.control.job.move.MoveDriver;
import io.quorate.storage.control.job.move.MoveService;
import io.quorate.storage.control.job.step.JobHistory;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The real catalog rules, moves and reverts on three groups, without Raft or a network. The
 * tenant's four shards begin in g1.
 */
final class RevertCluster implements AutoCloseable {
  final MoveCatalog catalog;
  final Map<String, Group> groups = new TreeMap<>();
  WriteContext context = WriteContext.NONE;

  private final Semaphore reports = new Semaphore(0);
  private final RevertSteps steps =
      new RevertSteps(
          BackgroundThrottle.unlimited(),
          (group, tenantId) -> group.machine().usage(tenantId),
          this::read,
          new RevertHolds(() -> 600_000),
          () -> false);
  private final AtomicLong skippedMs = new AtomicLong();
  private long viewRevision;

  RevertCluster(Path directory, FormatLevel level) throws IOException {
    catalog = new MoveCatalog(level);
    for (String id : List.of("g1", "g2", "g3")) {
      groups.put(
          id,
          GroupHarness.emptyGroup(id, Files.createDirectory(directory.resolve(id)), () -> skip(0)));
    }
    apply("g1", new Command.AssignShards(TENANT, 0, 3, 1, true));
    steps.onProgress(reports::release);
  }

  /** Sets the groups' wall clocks ahead, and returns their time. */
  long skip(long ms) {
    return System.currentTimeMillis() + skippedMs.addAndGet(ms);
  }

  private RevertRows read(RevertRead read) {
    return RevertHistory.serve(groups.get(read.getGroupId()), read).toCompletableFuture().join();
  }

  private void apply(String groupId, Command command) {
    var _ = groups.get(groupId).propose(command).toCompletableFuture().join();
  }

  /** Applies an operation of a lease in each of the tenant's groups. */
  void inAllGroups(BiFunction<Integer, Long, Operation> ofShardAndEpoch) {
    route()
        .groups()
        .forEach(part ->
            apply(
                part.groupId(),
                new Command.Data(ofShardAndEpoch.apply(part.shards()[0], route().epoch()))));
  }

  List<String> pausedGroups() {
    return groups.values().stream()
        .filter(group -> group.machine().ownership().hasActivePause())
        .map(Group::groupId)
        .toList();
  }

  /** A key's current version; null if it is absent. */
  @Nullable Version version(String key) {
    byte[] bytes = key.getBytes(UTF_8);
    int shard = route().shardOf(bytes);
    try (StateView view = groups.get(route().groupOf(shard).groupId()).machine().view()) {
      return view.get(StoreKeys.of(TENANT, shard, bytes), view.position().revision());
    }
  }

  private TenantRoute route() {
    return RoutingTable.of(catalog.view()).tenant(TENANT);
  }

  void put(String key, String value) {
    put(key, value, Lifetime.ofTtl(0));
  }

  void put(String key, String value, Lifetime lifetime) {
    TenantRoute route = route();
    byte[] bytes = key.getBytes(UTF_8);
    int shard = route.shardOf(bytes);
    apply(
        route.groupOf(shard).groupId(),
        new Command.Data(
            new Operation.Put(
                TENANT,
                shard,
                route.epoch(),
                Condition.ALWAYS,
                bytes,
                value.getBytes(UTF_8),
                lifetime),
            context));
  }

  void delete(String key) {
    TenantRoute route = route();
    byte[] bytes = key.getBytes(UTF_8);
    int shard = route.shardOf(bytes);
    apply(
        route.groupOf(shard).groupId(),
        new Command.Data(
            new Operation.Delete(TENANT, shard, route.epoch(), Condition.ALWAYS, bytes), context));
  }

  /** The tenant's keys in all groups. */
  Map<String, String> keys() {
    Map<String, String> keys = new TreeMap<>();
    for (Group group : groups.values()) {
      try (StateView view = group.machine().view()) {
        view.scan(
                StoreKeys.of(TENANT, 0, new byte[0]),
                StoreKeys.endOf(TENANT, 3, new byte[0]),
                view.position().revision(),
                new MvccStore.ScanBudget(100_000, 1 << 30, false, false))
            .forEach(row ->
                keys.put(
                    new String(StoreKeys.keyOf(row.key()), UTF_8),
                    new String(row.version().value(), UTF_8)));
      }
    }
    return keys;
  }

  Map<String, Long> position() {
    Map<String, Long> position = new TreeMap<>();
    route()
        .layout(-1)
        .groupIds()
        .forEach(id -> position.put(id, groups.get(id).machine().position().revision()));
    return position;
  }

  /** Runs a move until it has ended or waits for another job; returns whether it has ended. */
  boolean move(String target, int firstShard, int lastShard) {
    return resume(catalog.begin(target, firstShard, lastShard));
  }

  boolean resume(JobRecord move) {
    Mover mover = new Mover(move);
    while (mover.job.getEndedAtMs() == 0) {
      ShardMove current = mover.job.getMove().getCurrent();
      MoveDriver driver = new MoveDriver(mover, current);
      while (mover.job.getMove().getCurrent().equals(current)) {
        boolean mayPause = Claims.of(catalog.view()).allows(Claim.tenant(Use.HANDOVER, TENANT));
        if (driver.step(mover.job.getMove(), mayPause).toCompletableFuture().join()
            == MoveDriver.Pace.LATER) {
          return false;
        }
      }
    }
    assertThat(mover.job.getResult()).isEqualTo("ok");
    return true;
  }

  private final class Mover implements MoveDriver.Ports {
    JobRecord job;

    Mover(JobRecord job) {
      this.job = job;
    }

    @Override
    public CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
      return MoveService.call(groups.get(call.getGroupId()), call, 1_000);
    }

    @Override
    public CompletionStage<MoveWork> record(MoveEvent event) {
      job = catalog.advance(job, event.toBuilder());
      return CompletableFuture.completedStage(job.getMove());
    }

    @Override
    public long monotonicMs() {
      return 0;
    }
  }

  /** Starts a revert of all keys. */
  JobRecord begin(Map<String, Long> target, Map<String, Long> replaced) {
    return begin(RevertScope.newBuilder().putAllTarget(target).putAllReplaced(replaced));
  }

  JobRecord begin(RevertScope.Builder scope) {
    JobRecord job = catalog.change(CatalogChange.newBuilder().setRevert(scope.setTenantId(TENANT)));
    updateHolds();
    return job;
  }

  void updateHolds() {
    CatalogView view = catalog.view().toBuilder().setRevision(++viewRevision).build();
    groups.forEach((id, group) -> {
      new JobHistory(new BackupHolds(), new RevertHolds(() -> 600_000)).tick(group, view);
      // Proposals are applied in order.
      apply(id, new Command.CatalogUpdate(List.of(), List.of()));
    });
  }

  /** Runs the current phase in one group, as a new leader would, and does not record it. */
  RevertStep run(String groupId) throws InterruptedException {
    updateHolds();
    steps.tick(groups.get(groupId), CatalogView.getDefaultInstance());
    steps.tick(groups.get(groupId), catalog.view());
    assertThat(reports.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    return steps.results(groupId).get(0);
  }

  JobRecord record(RevertStep step) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getAdvanceJobBuilder().setJobId(step.getJobId()).setRevert(step);
    return catalog.change(change);
  }

  /** Runs and records the current phase of the only revert. */
  JobRecord finishPhase() throws InterruptedException {
    JobRecord job =
        catalog.view().getJobsList().stream().filter(JobRecord::hasRevert).findAny().orElseThrow();
    for (String groupId : job.getRevert().getGroupsList()) {
      job = job.getEndedAtMs() == 0 ? record(run(groupId)) : job;
    }
    return job;
  }

  JobRecord finish() throws InterruptedException {
    JobRecord job = finishPhase();
    return job.getEndedAtMs() == 0 ? finish() : job;
  }

  @Override
  public void close() {
    steps.stop();
    groups.values().forEach(Group::close);
  }
}
