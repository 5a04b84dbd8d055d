package io.quorate.storage.control.job.revert;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.kv.RevertEffect;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.storage.background.backup.rows.JobPause;
import io.quorate.storage.background.backup.rows.KeyDifference;
import io.quorate.storage.background.backup.rows.PausePlan;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.background.backup.rows.WriteBatch;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.KeptState;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One group's share of a revert, on its leader: a restore in place whose source is the history, or
 * the kept versions.
 *
 * <p>The writes are the differences between two fixed revisions, and each applies only to a key
 * that has not changed since the later one. So another leader can start over, and every write and
 * deletion of a client is kept. A shard that has moved since one of these revisions is read from
 * the group that had it then. The job holds the history in all of them. Blocks; not thread-safe.
 */
public final class GroupRevert {
  /** What a compared key costs besides its bytes. */
  private static final int ROW_BYTES = 256;

  /** What the calls for a shard cost. */
  private static final int SHARD_BYTES = 32 << 10;

  private final Group group;
  private final long jobId;
  private final RevertScope scope;
  private final List<RevertScope> parts;
  private final Predicate<byte[]> isSelected;
  private final TenantRoute tenant;
  private final ShardLayout current;
  private final RevertHistory.Remote formerOwners;
  private final WriteBatch batch;
  private long comparedBytes;

  /**
   * @param cancelled true makes the methods throw {@link
   *     java.util.concurrent.CancellationException}
   */
  public GroupRevert(
      Group group,
      JobRecord job,
      CatalogView catalog,
      RevertHistory.Remote formerOwners,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled) {
    this.group = group;
    this.jobId = job.getJobId();
    this.scope = job.getRevert().getScope();
    this.parts = RevertWorks.parts(scope);
    this.isSelected = RevertWorks.filter(scope);
    this.tenant = route(scope, catalog);
    this.current = tenant.layout(RevertWorks.start(scope), RevertWorks.end(scope));
    this.formerOwners = formerOwners;
    this.batch = new WriteBatch(group, throttle, cancelled, System::nanoTime);
    batch.recordAs(job, catalog);
    if (RevertWorks.writesInPause(job.getRevert())) {
      batch.writeWithin(List.of(new JobPause(group, scope.getTenantId(), jobId)), catalog);
    }
  }

  static TenantRoute route(RevertScope scope, CatalogView catalog) {
    TenantRoute found = RoutingTable.of(catalog).find(scope.getTenantId());
    if (found == null) {
      throw ErrorCode.NOT_FOUND.error("the tenant was deleted");
    }
    return found;
  }

  /** Whether each group of the tenant has a share of this revert. */
  public boolean coversAllGroups() {
    return current.groups().size() == tenant.groups().size();
  }

  /**
   * Reads all that the revert needs, and counts its writes.
   *
   * @throws QuorateException REVISION_COMPACTED if the history is gone, or a key is undecided
   */
  public RevertCounts.Builder plan() {
    try (StateView view = group.confirmedView()) {
      PausePlan pause = new PausePlan(group, view, scope.getControllersStopped());
      RevertCounts.Builder counts = plan(view, pause);
      return counts.setLeastPauseMs(scope.getOnline() ? 0 : pause.check(current.groups().size()));
    }
  }

  private RevertCounts.Builder plan(StateView view, PausePlan pause) {
    RevertCounts.Builder counts = RevertCounts.newBuilder();
    forEachDifference(
        view,
        key -> {
          count(key.effect(), counts);
          pause.add(key);
          if (key.effect() != RevertEffect.SKIP) {
            int addedKeys = (key.wanted() == null ? 0 : 1) - (key.replaced() == null ? 0 : 1);
            counts.setAddedKeys(counts.getAddedKeys() + addedKeys);
            counts.setAddedBytes(counts.getAddedBytes() + key.addedBytes());
          } else if (KeptState.isUndecided(key.wanted())) {
            counts.setUndecided(counts.getUndecided() + 1);
          }
        });
    if (counts.getUndecided() > 0 && !scope.getSkipUndecided()) {
      // Staff can read the job, so it names no keys.
      throw ErrorCode.REVISION_COMPACTED.error(
          "the kept versions don't show the earlier state of %s of the keys; list them with `quorate kv revert --dry-run`, and skip them with --skip-undecided, or restore a backup"
              .formatted(counts.getUndecided()));
    }
    return counts.setComparedBytes(scope.getMayBeAtomic() ? comparedBytes : 0);
  }

  /**
   * Writes the differences of all groups; empty if the transaction is not known to be committed.
   */
  Optional<RevertCounts> writeAtomically(RevertTransaction transaction) {
    Map<Integer, String> earlierOwners = owners(current.at(scope.getTargetMap()));
    Map<Integer, String> owners = owners(current);
    RevertCounts.Builder counts = RevertCounts.newBuilder();
    try (StateView view = group.confirmedView()) {
      RevertHistory history = RevertHistory.of(group, view, jobId);
      for (int shard : owners.keySet()) {
        for (RevertScope part : parts) {
          RevertRead replaced = state(shard, part, owners, scope.getReplacedMap());
          join(
              history,
              target(shard, part, earlierOwners),
              replaced,
              replaced.getRevision(),
              key -> {
                count(key.effect(), counts);
                transaction.add(key);
              });
        }
      }
    }
    return transaction.commit(tenant) ? Optional.of(counts.build()) : Optional.empty();
  }

  /** Writes the differences, and counts a key as skipped if a client has changed it. */
  public RevertCounts.Builder write() {
    RevertCounts.Builder counts = RevertCounts.newBuilder();
    try (StateView view = group.confirmedView()) {
      forEachDifference(
          view,
          key -> {
            boolean isWritten = !key.hasChanged() && key.effect() != RevertEffect.SKIP;
            count(isWritten ? key.effect() : RevertEffect.SKIP, counts);
            if (isWritten) {
              batch.writeUntouched(key, key.ttlMs(group.nowMs()));
            }
          });
    }
    batch.flush();
    return batch.failedConditions().isEmpty() ? counts : readBack();
  }

  /** A condition also fails for a key that an earlier attempt has written. */
  private RevertCounts.Builder readBack() {
    RevertCounts.Builder counts = RevertCounts.newBuilder();
    try (StateView view = group.confirmedView()) {
      forEachDifference(
          view,
          key ->
              count(
                  key.effect() != RevertEffect.SKIP && key.isWrittenIn(view)
                      ? key.effect()
                      : RevertEffect.SKIP,
                  counts));
    }
    return counts;
  }

  private static void count(RevertEffect effect, RevertCounts.Builder counts) {
    switch (effect) {
      case UNDELETE, OVERWRITE -> counts.setRestored(counts.getRestored() + 1);
      case DELETE -> counts.setDeleted(counts.getDeleted() + 1);
      case SKIP -> counts.setSkipped(counts.getSkipped() + 1);
      case NONE -> {}
    }
  }

  private void forEachDifference(StateView view, Consumer<KeyDifference> sink) {
    ShardLayout earlier = current.at(scope.getTargetMap());
    ShardLayout requested = current.at(scope.getReplacedMap());
    Map<Integer, String> earlierOwners = owners(earlier);
    Map<Integer, String> requestedOwners = owners(requested);
    RevertHistory history = RevertHistory.of(group, view, jobId);
    for (int shard : ownShards(group, scope.getTenantId(), current)) {
      for (RevertScope part : parts) {
        compare(
            history,
            target(shard, part, earlierOwners),
            state(shard, part, requestedOwners, scope.getReplacedMap()),
            requested.endedBy(),
            sink);
      }
    }
  }

  /** The shards of a layout that a group has; fails with UNAVAILABLE until it has adopted all. */
  static List<Integer> ownShards(Group group, int tenantId, ShardLayout layout) {
    List<Integer> shards =
        owners(layout).entrySet().stream()
            .filter(shard -> shard.getValue().equals(group.groupId()))
            .map(Map.Entry::getKey)
            .toList();
    if (shards.stream()
        .anyMatch(shard -> group.machine().ownership().since(tenantId, shard) == 0)) {
      // Until then, the group's usage does not include the shard either.
      throw ErrorCode.UNAVAILABLE.error("the group has not adopted the tenant's shards yet");
    }
    return shards;
  }

  /**
   * @param handover the only one since the revert was requested, if any
   */
  private void compare(
      RevertHistory history,
      RevertRead wanted,
      RevertRead replaced,
      Handover handover,
      Consumer<KeyDifference> sink) {
    if (isLocal(replaced)) {
      join(history, wanted, replaced, history.retained(replaced.getRevision()), sink);
      return;
    }
    ChangesBeforeHandover changes =
        new ChangesBeforeHandover(
            history.view(), formerOwners, replaced, handover.getSourceRevision(), sink);
    join(history, wanted, replaced, history.retained(handover.getTargetRevision()), changes::add);
    changes.flush();
  }

  private void join(
      RevertHistory history,
      RevertRead wantedState,
      RevertRead replacedState,
      long since,
      Consumer<KeyDifference> sink) {
    Destination shard =
        new Destination(scope.getTenantId(), wantedState.getShard(), tenant.epoch());
    comparedBytes += SHARD_BYTES;
    StateMerge.join(
        rows(history, wantedState),
        rows(history, replacedState),
        (storeKey, earlier, replaced) -> {
          batch.keyRead();
          Version wanted = earlier == null || earlier.isDeleted() ? null : earlier;
          comparedBytes += ROW_BYTES + storeKey.length + valueBytes(wanted) + valueBytes(replaced);
          byte[] key = StoreKeys.keyOf(storeKey);
          RevertEffect effect =
              isSelected.test(key)
                  ? effect(history.view(), wantedState, key, wanted, replaced)
                  : RevertEffect.NONE;
          if (effect != RevertEffect.NONE) {
            sink.accept(
                new KeyDifference(
                    shard,
                    key,
                    effect,
                    effect == RevertEffect.DELETE ? null : wanted,
                    replaced,
                    since,
                    false));
          }
        });
  }

  /** A version whose lease has run out since counts as absent, as one whose TTL has passed. */
  private RevertEffect effect(
      StateView view,
      RevertRead wantedState,
      byte[] key,
      @Nullable Version wanted,
      @Nullable Version replaced) {
    RevertEffect effect =
        RevertEffect.of(entry(key, wanted), entry(key, replaced), scope.getOnlyDeleted());
    if (effect == RevertEffect.NONE
        || wanted == null
        || !LeaseRow.hasEnded(view, scope.getTenantId(), wanted.leaseId())) {
      return effect;
    }
    return wasRevoked(view, wantedState, wanted.leaseId())
        ? RevertEffect.SKIP
        : RevertEffect.of(null, entry(key, replaced), scope.getOnlyDeleted());
  }

  /** Whether a lease has ended before the deadline that it had in the wanted state. */
  private boolean wasRevoked(StateView view, RevertRead wantedState, long leaseId) {
    long oldest = view.compactRevisions().of(List.of(LeaseRow.rangeOf(scope.getTenantId())));
    LeaseRow then =
        isLocal(wantedState)
            ? LeaseRow.at(
                view, scope.getTenantId(), leaseId, Math.max(oldest, wantedState.getRevision()))
            : null;
    return then != null && then.expiresAtMs() > group.nowMs();
  }

  private StateMerge.SortedRows rows(RevertHistory history, RevertRead state) {
    return isLocal(state)
        ? history.rows(state)
        : new RemoteRows(formerOwners, scope.getTenantId(), state, group::nowMs);
  }

  private boolean isLocal(RevertRead state) {
    return state.getGroupId().equals(group.groupId());
  }

  private static Map<Integer, String> owners(ShardLayout layout) {
    Map<Integer, String> owners = new TreeMap<>();
    for (TenantRoute.GroupShards part : layout.groups()) {
      Arrays.stream(part.shards()).forEach(shard -> owners.put(shard, part.groupId()));
    }
    return owners;
  }

  private static long valueBytes(@Nullable Version version) {
    return version == null ? 0 : version.value().length;
  }

  private RevertRead target(int shard, RevertScope part, Map<Integer, String> owners) {
    RevertRead state = state(shard, part, owners, scope.getTargetMap());
    return scope.hasKept() ? state.toBuilder().setKept(scope.getKept()).build() : state;
  }

  /** The read of a part's keys in a shard at a position. */
  private RevertRead state(
      int shard, RevertScope part, Map<Integer, String> owners, Map<String, Long> position) {
    String owner = Objects.requireNonNull(owners.get(shard));
    return RevertRead.newBuilder()
        .setJobId(jobId)
        .setGroupId(owner)
        .setShard(shard)
        .setRevision(Objects.requireNonNull(position.get(owner)))
        .setRange(
            RevertRead.Range.newBuilder()
                .setStart(part.getKeys())
                .setEnd(ByteString.copyFrom(RevertWorks.end(part))))
        .build();
  }

  private @Nullable Entry entry(byte[] key, @Nullable Version version) {
    return version == null
        ? null
        : version.entry(key, version.expires() ? Math.max(1, group.nowMs()) : 0);
  }
}
