package io.quorate.storage.background.cut;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.op.Entry;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes periodic cuts of the data groups at the leader of {@code meta}, and writes them to {@link
 * CatalogKeys#CUT}, whose history is thereby a timeline of the cluster. A cut that equals the last
 * record is written only now and then. Each write is guarded by this recorder's previous one, or by
 * the key's revision from before the cut, so the records are in the order of their instants. A
 * record also names the catalog's state just before its cut, so a change of a tenant, user, key or
 * grant counts like one of a data group.
 *
 * <p>A new leader continues after the record of its predecessor, which writes one before a planned
 * transfer.
 *
 * <p>Thread-safe. Cuts overlap, so that slow links don't lengthen their interval, and they are
 * saved in order.
 */
public final class CutRecorder {
  /**
   * How often {@link #tick} is to be called. A tenant that one cut excludes still has a cut for
   * each second.
   */
  public static final long INTERVAL_MS = 400;

  private static final int MAX_IN_FLIGHT = 8;

  private static final Logger LOG = LoggerFactory.getLogger(CutRecorder.class);

  /** How often a cut is recorded while no group changes. */
  public static final long UNCHANGED_INTERVAL_MS = 10_000;

  /** After this time, the catalog from before a cut must still be current. */
  private static final long OUTDATED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** How long a planned transfer waits for its record. */
  private static final long TRANSFER_WAIT_MS = 1_500;

  /** How long a transfer can take after that. */
  private static final long TRANSFER_MS = 5_000;

  private static final byte[] CUT_KEY = CatalogKeys.bytes(CatalogKeys.CUT);
  private static final byte[] MOVE_KEY = CatalogKeys.bytes(CatalogKeys.LAST_MOVE);

  private final PeriodicCuts cuts;
  private final Executor executor;
  private final CatalogFeed feed;
  private final Groups groups;
  private final BooleanSupplier isEnabled;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private final LongSupplier uptimeMs;
  private volatile @Nullable Written written;

  // Guarded by this.
  private long lastTerm;
  private long transferEndsAtMs;

  /** Completes when the next cut that begins is saved or dropped. Guarded by this. */
  private CompletableFuture<Boolean> nextSaved = new CompletableFuture<>();

  /** Completes when the last cut that has begun is saved or dropped. Guarded by this. */
  private CompletionStage<Boolean> lastSaved = CompletableFuture.completedStage(false);

  /**
   * This recorder's last record, or that of its predecessor.
   *
   * @param untilMs the last time at which the groups were seen at the cut's points
   */
  private record Written(long term, long modRevision, CutRecord record, long untilMs) {
    Cut cut() {
      return record.getCut();
    }

    boolean hasStateOf(CutRecord.Builder next) {
      return record.getIsPartial() == next.getIsPartial()
          && record.getBusyTenantsList().equals(next.getBusyTenantsList())
          && record.getBusyGroupsList().equals(next.getBusyGroupsList())
          && cut().getExcludedTenantsList().equals(next.getCut().getExcludedTenantsList())
          && cut().getGroupsMap().equals(next.getCut().getGroupsMap());
    }
  }

  /**
   * Creates a recorder that does nothing until it is ticked.
   *
   * @param isEnabled while false, no cuts are taken
   * @param executor runs the ticks that are due between the periodic ones
   * @param uptimeMs the monotonic time since this node has started
   */
  public CutRecorder(
      CutCoordinator cuts,
      CatalogFeed feed,
      Groups groups,
      BooleanSupplier isEnabled,
      Executor executor,
      LongSupplier uptimeMs) {
    this.uptimeMs = uptimeMs;
    this.cuts = cuts.periodic(() -> executor.execute(this::tick));
    this.executor = executor;
    this.feed = feed;
    this.groups = groups;
    this.isEnabled = isEnabled;
  }

  /** Makes the next cut that begins be recorded, even if no group has changed. */
  public void recordSoon() {
    isRequested.set(true);
  }

  /** Connects this node's replica of {@code meta}, so that a change of leader leaves no gap. */
  public void attach(Group meta) {
    meta.replica().beforeTransfer(this::recordBeforeTransfer);
    meta.onLeadership(() -> executor.execute(this::tick));
  }

  /**
   * Records a cut now, and every cut of the next seconds. Only this leader knows until when an
   * unchanged cut has held. Does not block, and completes soon even if nothing can be recorded.
   */
  public CompletionStage<?> recordBeforeTransfer() {
    if (groups.led(CatalogKeys.GROUP).isEmpty() || !isEnabled.getAsBoolean()) {
      return CompletableFuture.completedStage(false);
    }
    CompletableFuture<Boolean> saved = new CompletableFuture<>();
    executor.execute(() -> {
      var _ = beginTransfer().thenAccept(saved::complete);
    });
    return saved.completeOnTimeout(false, TRANSFER_WAIT_MS, TimeUnit.MILLISECONDS);
  }

  private synchronized CompletionStage<Boolean> beginTransfer() {
    transferEndsAtMs = uptimeMs.getAsLong() + TRANSFER_WAIT_MS + TRANSFER_MS;
    CompletionStage<Boolean> saved = nextSaved;
    var _ = tick();
    return saved;
  }

  /**
   * Whether another tick is due in the middle of this interval. Otherwise an exclusion, followed by
   * a cut that its hold delays, could leave a quiet tenant without a cut for more than a second.
   */
  boolean needsExtraTick() {
    int pending = inFlight.get();
    return pending > 0 && pending <= MAX_IN_FLIGHT / 2 && cuts.isUneven();
  }

  /** Ticks until the scheduler is shut down. */
  public void start(ScheduledExecutorService scheduler) {
    RepeatedTask tick = new RepeatedTask("recording a cut", this::tick);
    var _ =
        AlignedTimer.start(
            scheduler,
            0,
            INTERVAL_MS,
            () -> {
              tick.run();
              if (needsExtraTick()) {
                var _ = scheduler.schedule(tick, INTERVAL_MS / 2, TimeUnit.MILLISECONDS);
              }
            });
  }

  /**
   * Takes a cut and records it if needed, if this node leads {@code meta}.
   *
   * @return completes when that has ended; a failure is logged, and the next tick retries
   */
  public synchronized CompletionStage<?> tick() {
    CatalogView view = feed.current().filter(FormatLevel.RECOVERY::isActiveIn).orElse(null);
    Group meta = groups.serving(CatalogKeys.GROUP).orElse(null);
    long term = meta == null ? 0 : meta.leaderTerm();
    if (view == null
        || meta == null
        || term == 0
        || !isEnabled.getAsBoolean()
        || inFlight.get() >= MAX_IN_FLIGHT) {
      return CompletableFuture.completedStage(false);
    }
    if (term != lastTerm) {
      lastTerm = term;
      continueAfterPredecessor(meta, term);
    }
    // The applied state is current enough, because a former leader can't write the record.
    Start start =
        new Start(
            meta,
            term,
            modRevision(meta, CUT_KEY),
            meta.readOwnLocally(CatalogAtCut::read),
            System.nanoTime());
    CompletionStage<PeriodicCut> taken =
        cuts.next(Set.copyOf(Memberships.dataGroupIds(view.getGroupsList()))).orElse(null);
    if (taken == null) {
      return CompletableFuture.completedStage(false);
    }
    boolean isForced = isRequested.getAndSet(false);
    boolean isLeaving = uptimeMs.getAsLong() < transferEndsAtMs;
    inFlight.incrementAndGet();
    lastSaved =
        lastSaved
            .thenCompose(previous -> taken)
            .thenCompose(cut -> save(start, cut, isForced || isLeaving))
            .handle((isRecorded, error) -> ended(isForced, Boolean.TRUE.equals(isRecorded), error));
    CompletableFuture<Boolean> waiting = nextSaved;
    nextSaved = new CompletableFuture<>();
    return lastSaved
        .thenCombine(taken, (saved, cut) -> cut.isVoid())
        .thenCompose(this::repeatIf)
        .whenComplete((done, error) -> waiting.complete(true));
  }

  /**
   * Adopts the stored record, if it is recent. One from before this node's start is left alone,
   * because a rollback or a recovery may have discarded the records after it.
   */
  private void continueAfterPredecessor(Group meta, long term) {
    transferEndsAtMs = 0;
    Entry stored = meta.readOwnLocally(keys -> keys.get(CUT_KEY)).orElse(null);
    if (stored == null) {
      return;
    }
    try {
      CutRecord record = CutRecords.decode(stored.value());
      long atMs = record.getCut().getAtMs();
      long ageMs = meta.clock().wallMs() - atMs;
      if (Math.abs(ageMs) < Math.min(uptimeMs.getAsLong(), UNCHANGED_INTERVAL_MS + TRANSFER_MS)) {
        written = new Written(term, stored.modRevision(), record, atMs);
        cuts.continueAfter(record);
      }
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("the last cut is malformed, beginning a new series", e);
    }
  }

  /** The state of {@code meta} before a cut. */
  private record Start(Group meta, long term, long modRevision, CatalogAtCut catalog, long nanos) {}

  private CompletionStage<?> repeatIf(boolean isVoid) {
    CompletionStage<Boolean> done = CompletableFuture.completedStage(true);
    return isVoid ? done.thenComposeAsync(again -> tick(), executor) : done;
  }

  private boolean ended(boolean isForced, boolean isRecorded, @Nullable Throwable error) {
    if (error != null) {
      LOG.debug("cut not recorded, retrying at the next tick", error);
    }
    if (isForced && !isRecorded) {
      isRequested.set(true);
    }
    inFlight.decrementAndGet();
    return isRecorded;
  }

  /** Completes with whether a record was written. */
  private CompletionStage<Boolean> save(Start start, PeriodicCut cut, boolean isForced) {
    if (cut.isVoid() || cut.result().getPointsCount() == 0) {
      return CompletableFuture.completedStage(false);
    }
    Group meta = start.meta();
    Written last = written;
    Written own =
        last != null
                && last.term() == start.term()
                && last.modRevision() == modRevision(meta, CUT_KEY)
            ? last
            : null;
    CatalogAtCut catalog = start.catalog();
    CutRecord.Builder next = catalog.addTo(cut.record(own == null ? null : own.cut()));
    if (System.nanoTime() - start.nanos() > OUTDATED_NANOS
        && meta.readOwnLocally(catalog::isOutdated)) {
      next.setIsPartial(true);
    }
    if (own == null) {
      return write(meta, start.term(), start.modRevision(), next, 0);
    }
    boolean isUnchanged =
        own.hasStateOf(next)
            && !meta.readOwnLocally(keys -> catalog.mayDifferFrom(own.record().getCatalog(), keys));
    return isUnchanged
        ? confirm(meta, own, next, isForced)
        : write(meta, own.term(), own.modRevision(), next, own.untilMs());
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
        .thenApply(result -> {
          if (result instanceof CommandResult.Committed committed) {
            written = new Written(term, committed.revision(), record, record.getCut().getAtMs());
            return true;
          }
          return false;
        });
  }

  private static long modRevision(Group meta, byte[] key) {
    return meta.readOwnLocally(keys -> keys.get(key).map(Entry::modRevision).orElse(0L));
  }
}
