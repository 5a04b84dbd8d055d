package io.quorate.storage.backup;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.RevertWorks;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.kv.RevertEffect;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.storage.apply.RevisionHistory;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.apply.StoreKeys;
import io.quorate.storage.backup.WriteBatch.Destination;
import io.quorate.storage.group.Group;
import io.quorate.storage.group.OwnKeys;
import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.Version;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One group's share of a revert, on its leader: a restore in place whose source is the history.
 *
 * <p>The writes are the differences between two fixed revisions, and each applies only to a key
 * that has not changed since the later one. So another leader can start over, and every write and
 * deletion of a client is kept. The caller holds the history. Blocks; not thread-safe.
 */
public final class GroupRevert {
  private final Group group;
  private final RevertScope scope;
  private final long heldRevision;
  private final List<ShardRangeRecord> routes;
  private final WriteBatch batch;

  /**
   * A key that differs; {@code replacedAt} is the revision at which it had the version {@code
   * replaced}.
   */
  private record KeyDifference(
      Destination shard,
      byte[] key,
      RevertEffect effect,
      @Nullable Version wanted,
      @Nullable Version replaced,
      long replacedAt) {
    long addedBytes() {
      return bytes(wanted) - bytes(replaced);
    }

    private long bytes(@Nullable Version version) {
      return version == null ? 0 : key.length + version.value().length;
    }
  }

  /**
   * @param heldRevision from which on the history is held for this revert
   * @param cancelled true makes the methods throw {@link
   *     java.util.concurrent.CancellationException}
   */
  public GroupRevert(
      Group group,
      RevertScope scope,
      long heldRevision,
      CatalogView catalog,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled) {
    this.group = group;
    this.scope = scope;
    this.heldRevision = heldRevision;
    this.routes =
        BackupWriter.routes(
            TenantRecord.newBuilder().setTenantId(scope.getTenantId()).build(),
            group.groupId(),
            catalog);
    this.batch = new WriteBatch(group, throttle, cancelled, System::nanoTime);
  }

  /**
   * Reads all that the revert needs, and counts its writes.
   *
   * @throws QuorateException REVISION_COMPACTED if the history is gone
   */
  public RevertCounts.Builder plan() {
    RevertCounts.Builder counts = RevertCounts.newBuilder();
    forEachDifference(
        (view, key) -> {
          count(key.effect(), counts);
          if (key.effect() != RevertEffect.SKIP) {
            int addedKeys = (key.wanted() == null ? 0 : 1) - (key.replaced() == null ? 0 : 1);
            counts.setAddedKeys(counts.getAddedKeys() + addedKeys);
            counts.setAddedBytes(counts.getAddedBytes() + key.addedBytes());
          }
        });
    return counts;
  }

  /**
   * Writes the differences, reads them back, and counts a key as skipped if a client has changed
   * it.
   */
  public RevertCounts.Builder write() {
    forEachDifference((view, key) -> write(key));
    batch.flush();
    RevertCounts.Builder counts = RevertCounts.newBuilder();
    forEachDifference(
        (view, key) ->
            count(
                key.effect() != RevertEffect.SKIP && isReverted(view, key)
                    ? key.effect()
                    : RevertEffect.SKIP,
                counts));
    return counts;
  }

  private void write(KeyDifference key) {
    if (key.effect() == RevertEffect.DELETE) {
      long[] unchanged = {Objects.requireNonNull(key.replaced()).visibleRevision()};
      batch.delete(key.shard(), key.key(), new Condition.Revisions(unchanged));
    } else if (key.effect() != RevertEffect.SKIP) {
      batch.putUntouched(
          key.shard(),
          key.key(),
          Objects.requireNonNull(key.wanted()).value(),
          0,
          key.replacedAt());
    }
  }

  private boolean isReverted(StateView view, KeyDifference key) {
    byte[] storeKey = StoreKeys.of(scope.getTenantId(), key.shard().shard(), key.key());
    Version current = view.get(storeKey, view.position().revision());
    if (RevertEffect.of(entry(key.key(), key.wanted()), entry(key.key(), current), false)
        == RevertEffect.NONE) {
      return true;
    }
    boolean hasChanged =
        current == null
            ? view.isSupersededAfter(storeKey, key.replacedAt())
            : current.modRevision() > key.replacedAt();
    if (!hasChanged) {
      throw new IllegalStateException("a key was not reverted, although no client has changed it");
    }
    return false;
  }

  private static void count(RevertEffect effect, RevertCounts.Builder counts) {
    switch (effect) {
      case UNDELETE, OVERWRITE -> counts.setRestored(counts.getRestored() + 1);
      case DELETE -> counts.setDeleted(counts.getDeleted() + 1);
      case SKIP -> counts.setSkipped(counts.getSkipped() + 1);
      case NONE -> {}
    }
  }

  private void forEachDifference(BiConsumer<StateView, KeyDifference> sink) {
    // A linearizable read ensures that all acknowledged writes are applied here.
    var unused = group.readOwn(OwnKeys::revision).toCompletableFuture().join();
    try (StateView view = group.machine().view()) {
      long target = retained(view, scope.getTargetOrThrow(group.groupId()));
      long replacedAt = retained(view, scope.getReplacedOrThrow(group.groupId()));
      for (Destination shard : shards()) {
        var range =
            List.of(
                new MvccStore.KeyRange(
                    StoreKeys.of(shard.tenantId(), shard.shard(), RevertWorks.start(scope)),
                    StoreKeys.endOf(shard.tenantId(), shard.shard(), RevertWorks.end(scope))));
        StateMerge.join(
            StateMerge.rowsAt(view, target, range),
            StateMerge.rowsAt(view, replacedAt, range),
            (storeKey, wanted, replaced) -> {
              batch.keyRead();
              byte[] key = StoreKeys.keyOf(storeKey);
              RevertEffect effect =
                  RevertEffect.of(entry(key, wanted), entry(key, replaced), scope.getOnlyDeleted());
              if (effect != RevertEffect.NONE) {
                sink.accept(
                    view, new KeyDifference(shard, key, effect, wanted, replaced, replacedAt));
              }
            });
      }
    }
  }

  private List<Destination> shards() {
    return routes.stream()
        .flatMap(
            route ->
                IntStream.rangeClosed(route.getFirstShard(), route.getLastShard())
                    .mapToObj(
                        shard -> new Destination(route.getTenantId(), shard, route.getEpoch())))
        .toList();
  }

  private long retained(StateView view, long revision) {
    int tenantId = scope.getTenantId();
    long retained =
        RevisionHistory.of(view, tenantId)
            .retained(revision, Math.max(heldRevision, view.compactRevision(tenantId)));
    if (retained == RevisionHistory.COMPACTED || retained > view.position().revision()) {
      throw ErrorCode.REVISION_COMPACTED.error(
          "revision %s is no longer in the history; restore a backup instead".formatted(revision));
    }
    return retained;
  }

  private static @Nullable Entry entry(byte[] key, @Nullable Version version) {
    return version == null ? null : version.entry(key, 0);
  }
}
