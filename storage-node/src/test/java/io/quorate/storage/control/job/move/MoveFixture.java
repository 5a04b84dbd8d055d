package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MovePage;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.cluster.health.NodeStates.LostRemoval;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.handover.MoveRun;
import io.quorate.storage.data.apply.handover.ShardExport;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.mvcc.MvccStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The real catalog rules, driver and state machines, without Raft or threads. All shards move from
 * g1 to g2.
 */
final class MoveFixture implements MoveDriver.Ports {
  final MoveCatalog catalog = new MoveCatalog();
  final Map<String, MachineFixture> groups = new TreeMap<>();
  JobRecord job = catalog.begin("g2", 0, 3);
  int pageRows = 2;
  int largestPage;
  long nowMs;
  boolean hasAllReports = true;
  boolean isSourceDiskFull;

  /** How long each call takes. */
  long callMs;

  /** How long the tenant's transactions need to end, each time that a step waits for them. */
  LongSupplier drainMs = () -> 0;

  /** What the catalog and the groups have stored of the move, in order. */
  final List<MoveEvent> events = new ArrayList<>();

  final List<MoveCall> commands = new ArrayList<>();

  private final Map<ShardMove, MoveDriver> drivers = new HashMap<>();

  MoveFixture(Path directory) throws IOException {
    for (String id : List.of("g1", "g2", "g3")) {
      groups.put(id, new MachineFixture(Files.createTempDirectory(directory, id)));
    }
    groups.get("g1").apply(new Command.AssignShards(TENANT, 0, 3, 1, true));
  }

  Outcome put(String groupId, int key, byte[] value, Lifetime lifetime) {
    return put(groupId, key, value, lifetime, catalog.view().getEpoch());
  }

  Outcome put(String groupId, int key, byte[] value, Lifetime lifetime, long epoch) {
    return groups
        .get(groupId)
        .apply(
            new Operation.Put(
                TENANT,
                key % 4,
                epoch,
                Condition.ALWAYS,
                new byte[] {(byte) key},
                value,
                lifetime));
  }

  List<MvccStore.KeyVersion> rows(String groupId, byte[] prefix) {
    try (StateView view = groups.get(groupId).machine().view()) {
      return view.scan(
          prefix,
          KeyPrefix.end(prefix),
          view.position().revision(),
          new MvccStore.ScanBudget(1_000, 1 << 30, false, false));
    }
  }

  List<MvccStore.KeyVersion> keys(String groupId) {
    return rows(groupId, new byte[] {0, 0, 0, TENANT});
  }

  Ownership ownership(String groupId) {
    try (StateView view = groups.get(groupId).machine().view()) {
      return view.ownership();
    }
  }

  boolean isIn(String groupId, MovePhase phase) {
    return ownership(groupId).inventory().getMovesList().stream()
        .anyMatch(move -> move.getPhase() == phase);
  }

  void runUntil(BooleanSupplier reached) {
    List<Throwable> failures = new ArrayList<>();
    for (int steps = 0; !reached.getAsBoolean(); steps++) {
      assertThat(steps).as("%s %s", job, failures).isLessThan(200);
      drivers
          .computeIfAbsent(job.getMove().getCurrent(), move -> new MoveDriver(this, move))
          .step(job.getMove(), true)
          .exceptionally(error -> {
            failures.add(error);
            return null;
          });
    }
  }

  MoveRepair repair(Set<String> led, Map<String, LostRemoval> lostRemovals) {
    Map<String, ShardInventory> inventories = new TreeMap<>();
    groups.keySet().forEach(id -> inventories.put(id, ownership(id).inventory()));
    return new MoveRepair(
        new ClusterInventory(
            TenantDirectory.of(catalog.view()),
            inventories,
            new ClusterInventory.Reports(hasAllReports, led, lostRemovals)));
  }

  /** Runs the repair to its end, and assigns new and lost shards as the groups' leaders do. */
  void repairAll(Map<String, LostRemoval> lostRemovals) {
    for (int round = 0; repairOnce(lostRemovals); round++) {
      assertThat(round).as("rounds of the repair").isLessThan(30);
    }
  }

  /** Returns whether there was anything to do. */
  boolean repairOnce(Map<String, LostRemoval> lostRemovals) {
    return !repair(Set.of(), lostRemovals).run(catalog::change, this::serve) || assign();
  }

  private boolean assign() {
    boolean hasAssigned = false;
    for (ShardRangeRecord route : catalog.view().getRoutesList()) {
      String id = route.getGroupId();
      if (groups.containsKey(id)
          && ownership(id).lacks(route)
          && ownership(id).inventory().getMovesCount() == 0
          && !ownership(id).hasReleased(route)
          && !MoveWorks.needsCopy(route, Memberships.group(catalog.view(), id).orElseThrow())) {
        groups
            .get(id)
            .apply(
                new Command.AssignShards(
                    TENANT, route.getFirstShard(), route.getLastShard(), route.getEpoch(), true));
        hasAssigned = true;
      }
    }
    return hasAssigned;
  }

  TenantRecord tenant() {
    return catalog.view().getTenants(0);
  }

  void finish() {
    runUntil(() -> job.getEndedAtMs() > 0);
  }

  @Override
  public CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
    nowMs += callMs;
    if (MoveRun.pauses(call.getCommand())) {
      assertThat(timeoutMs).isGreaterThan(call.getDrainMs() + callMs);
      if (drainMs.getAsLong() > call.getDrainMs()) {
        return CompletableFuture.completedStage(
            MoveReply.newBuilder().setHasTransactions(true).build());
      }
    }
    return CompletableFuture.completedStage(call).thenApply(this::serve);
  }

  MoveReply serve(MoveCall call) {
    MachineFixture group = groups.get(call.getGroupId());
    if (call.hasCommand()) {
      commands.add(call);
      MoveStatus status =
          ((CommandResult.Moved) group.apply(new Command.Move(call.getCommand())).get(0)).status();
      try (StateView view = group.machine().view()) {
        return MoveReply.newBuilder().setStatus(MoveService.withHistoryId(view, status)).build();
      }
    }
    try (StateView view = group.machine().view()) {
      MovePage page = ShardExport.read(view, call.getExport(), group.stampMs, pageRows);
      largestPage = Math.max(largestPage, page.getSerializedSize());
      return MoveReply.newBuilder().setPage(page).setDiskFull(isSourceDiskFull).build();
    }
  }

  @Override
  public CompletionStage<MoveWork> record(MoveEvent event) {
    events.add(event);
    job = catalog.advance(job, event.toBuilder());
    return CompletableFuture.completedStage(job.getMove());
  }

  @Override
  public long monotonicMs() {
    return nowMs;
  }
}
