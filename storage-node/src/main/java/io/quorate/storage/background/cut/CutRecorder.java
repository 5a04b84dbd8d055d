package io.quorate.storage.background.cut;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.op.Entry;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes periodic cuts of the data groups at the leader of {@code meta}, and writes them to {@link
 * CatalogKeys#CUT}, whose history is thereby a timeline of the cluster. A cut that equals the last
 * record is written only now and then. Each write is guarded by the key's revision from before the
 * cut, so the records are in the order of their instants. A record also names the catalog's state
 * just before its cut, so a change of a tenant, user, key or grant counts like one of a data group.
 *
 * <p>Thread-safe. One cut is in flight at a time.
 */
public final class CutRecorder {
  /** How often {@link #tick} is to be called. */
  public static final long INTERVAL_MS = 500;

  private static final Logger LOG = LoggerFactory.getLogger(CutRecorder.class);

  /** How often a cut is recorded while no group changes. */
  public static final long UNCHANGED_INTERVAL_MS = 10_000;

  private static final byte[] CUT_KEY = CatalogKeys.bytes(CatalogKeys.CUT);
  private static final byte[] MOVE_KEY = CatalogKeys.bytes(CatalogKeys.LAST_MOVE);

  private final CutCoordinator cuts;
  private final CatalogFeed feed;
  private final Groups groups;
  private final BooleanSupplier isEnabled;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private volatile @Nullable Written written;

  /**
   * This recorder's last record.
   *
   * @param untilMs the last time at which the groups were seen at the cut's points
   */
  private record Written(long term, long modRevision, CutRecord record, long untilMs) {
    Cut cut() {
      return record.getCut();
    }

    boolean hasStateOf(CutRecord.Builder next) {
      return record.getIsPartial() == next.getIsPartial()
          && cut().getExcludedTenantsList().equals(next.getCut().getExcludedTenantsList())
          && cut().getGroupsMap().equals(next.getCut().getGroupsMap());
    }
  }

  /**
   * Creates a recorder that does nothing until it is ticked.
   *
   * @param isEnabled while false, no cuts are taken
   */
  public CutRecorder(
      CutCoordinator cuts, CatalogFeed feed, Groups groups, BooleanSupplier isEnabled) {
    this.cuts = cuts;
    this.feed = feed;
    this.groups = groups;
    this.isEnabled = isEnabled;
  }

  /** Makes the next cut that begins be recorded, even if no group has changed. */
  public void recordSoon() {
    isRequested.set(true);
  }

  /**
   * Takes a cut and records it if needed, if this node leads {@code meta} and no cut is in flight.
   *
   * @return completes when that has ended; a failure is logged, and the next tick retries
   */
  public CompletionStage<?> tick() {
    CatalogView view = feed.current().filter(FormatLevel.RECOVERY::isActiveIn).orElse(null);
    Group meta = groups.led(CatalogKeys.GROUP).orElse(null);
    if (view == null
        || meta == null
        || !isEnabled.getAsBoolean()
        || !inFlight.compareAndSet(false, true)) {
      return CompletableFuture.completedStage(false);
    }
    boolean isForced = isRequested.getAndSet(false);
    return CompletableFuture.completedStage(meta)
        .thenCompose(leader -> record(leader, view, isForced))
        .handle(
            (isRecorded, error) -> {
              if (error != null) {
                LOG.debug("cut not recorded, retrying at the next tick", error);
              }
              if (isForced && !Boolean.TRUE.equals(isRecorded)) {
                isRequested.set(true);
              }
              inFlight.set(false);
              return true;
            });
  }

  /** Completes with whether a record was written. */
  private CompletionStage<Boolean> record(Group meta, CatalogView view, boolean isForced) {
    long term = meta.replica().status().term();
    long modRevision = modRevision(meta, CUT_KEY);
    Written last = written;
    Written own =
        last != null && last.term() == term && last.modRevision() == modRevision ? last : null;
    // While the cluster is idle, one round per cut is enough.
    Map<String, HistoryPoint> expected =
        own != null && own.untilMs() > own.cut().getAtMs() ? own.cut().getGroupsMap() : Map.of();
    List<String> groupIds = Memberships.dataGroupIds(view.getGroupsList());
    long startNanos = System.nanoTime();
    BiFunction<CatalogAtCut, Cut, CompletionStage<Boolean>> save =
        (catalog, cut) -> {
          CutRecord.Builder next = catalog.record(cut);
          if (System.nanoTime() - startNanos > INTERVAL_MS * 1_000_000
              && meta.readOwnLocally(catalog::isOutdated)) {
            next.setIsPartial(true);
          }
          if (cut.getGroupsCount() == 0) {
            return CompletableFuture.completedStage(false);
          } else if (own != null && !catalog.hasChanged() && own.hasStateOf(next)) {
            return confirm(meta, own, next, isForced);
          }
          return write(meta, term, modRevision, next, own == null ? 0 : own.untilMs());
        };
    return meta.readOwn(keys -> CatalogAtCut.read(keys, own == null ? null : own.record()))
        .thenCompose(
            catalog ->
                cuts.takePartial(groupIds, expected).thenCompose(cut -> save.apply(catalog, cut)));
  }

  /** Notes that nothing has changed since the last record, and now and then records that. */
  private CompletionStage<Boolean> confirm(
      Group meta, Written last, CutRecord.Builder next, boolean isForced) {
    long atMs = next.getCut().getAtMs();
    if (isForced || Math.abs(atMs - last.cut().getAtMs()) >= UNCHANGED_INTERVAL_MS) {
      return write(meta, last.term(), last.modRevision(), next, atMs);
    }
    written = new Written(last.term(), last.modRevision(), last.record(), atMs);
    return CompletableFuture.completedStage(false);
  }

  private CompletionStage<Boolean> write(
      Group meta, long term, long modRevision, CutRecord.Builder next, long previousUntilMs) {

    long lastMove = modRevision(meta, MOVE_KEY);
    CutRecord record =
        next.setLastMoveRevision(lastMove).setPreviousUntilMs(previousUntilMs).build();
    return meta.propose(
            new Command.CatalogUpdate(
                List.of(
                    new Command.Guard(CUT_KEY, modRevision), new Command.Guard(MOVE_KEY, lastMove)),
                List.of(new Command.Mutation(CUT_KEY, false, CutRecords.encode(record)))))
        .thenApply(
            result -> {
              if (result instanceof CommandResult.Committed committed) {
                written =
                    new Written(term, committed.revision(), record, record.getCut().getAtMs());
                return true;
              }
              return false;
            });
  }

  private static long modRevision(Group meta, byte[] key) {
    return meta.readOwnLocally(keys -> keys.get(key).map(Entry::modRevision).orElse(0L));
  }
}
