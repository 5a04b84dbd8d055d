package io.quorate.storage.data.group;

import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.op.Operation;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.data.apply.Checkpoint;
import io.quorate.storage.data.apply.state.HistoryHold;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodic maintenance of a group. Every replica reclaims disk space and times out long polls; the
 * leader also proposes compactions and checksum checkpoints.
 *
 * <p>History that is older than the window is compacted for the whole group. Beyond the byte limit,
 * {@link HistoryShares} chooses the tenants that are compacted earlier. Neither passes the {@link
 * HistoryHolds}.
 *
 * <p>The age of a revision is known from the group's time marks, which outlast restarts, and from
 * this replica's samples, which need neither marks nor a sound wall clock. Whichever shows it to be
 * older counts, for retention and for a tenant's own window. An idle group gets no more entries
 * once its history is compacted and its last checksum is compared. The scheduler runs one tick at a
 * time.
 */
public final class Housekeeping implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

  /** How often long polls are checked for timeouts. */
  private static final long WAITS_EVERY_MS = 1_000;

  /**
   * After an outage, all history is old by the time marks. Backups, the archive and watchers get
   * this long to resume before a new leader compacts by them.
   */
  private static final long NEW_LEADER_GRACE_MS = 60_000;

  /**
   * Maintenance intervals and history retention.
   *
   * @param intervalMs between ticks
   * @param windowMs how long history is kept at least, unless a size limit is reached
   * @param windowRevisions how many revisions of history are kept at most while the cluster may
   *     have nodes below the format level {@code LARGE_DATA}, which index history on the heap
   * @param windowBytes how many bytes of history are kept at most
   * @param checkpointEveryMs the time between checkpoints of a group that has writes
   */
  public record Settings(
      long intervalMs,
      long windowMs,
      long windowRevisions,
      long windowBytes,
      long checkpointEveryMs) {
    public static final Settings DEFAULT =
        new Settings(10_000, TimeUnit.MINUTES.toMillis(10), 100_000, 2L << 30, 30_000);
  }

  /**
   * What a group's maintenance needs of its node.
   *
   * @param catalog empty until the node has one
   * @param reports receives a report on the history at each tick
   */
  public record Host(
      Supplier<Optional<CatalogView>> catalog,
      HistoryBudget budget,
      BooleanSupplier diskNearlyFull,
      Consumer<HistoryReport> reports) {}

  private final Group group;
  private final Host host;
  private final Supplier<Settings> settings;
  private final IntToLongFunction tenantWindowMs;
  private final LongSupplier monotonicMs;
  private final CompactionWindow window;
  private final List<AlignedTimer> tasks = new ArrayList<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private boolean hasCheckpointed;
  private long lastCheckpointMs;
  private long loggedDiscards;
  // The wall clock less the monotonic time, when the replica was opened.
  private final long wallOffsetMs;
  // The last tick at which this replica did not lead, or had no catalog.
  private long ledSinceMs;
  private boolean lackedCatalog;

  /**
   * Creates the maintenance of a group, and installs its limits on historical reads.
   *
   * @param tenantWindowMs how far back a tenant may read; 0 for all retained history
   * @param monotonicMs monotonic time, from any origin
   */
  public Housekeeping(
      Group group,
      Supplier<Settings> settings,
      Host host,
      IntToLongFunction tenantWindowMs,
      LongSupplier monotonicMs) {
    this.host = host;
    this.group = group;
    this.settings = settings;
    this.tenantWindowMs = tenantWindowMs;
    this.monotonicMs = monotonicMs;
    this.window = new CompactionWindow(() -> settings.get().windowMs());
    this.wallOffsetMs = group.clock().wallMs() - monotonicMs.getAsLong();
    this.ledSinceMs = monotonicMs.getAsLong();
    group.limitHistory(this::oldestReadable);
  }

  private long oldestReadable(StateView view, int tenantId, long revision) {
    long windowMs = tenantWindowMs.applyAsLong(tenantId);
    if (windowMs == 0) {
      return 0;
    }
    long wallMs = group.clock().wallMs();
    return Math.max(
        window.presentAt(monotonicMs.getAsLong() - windowMs),
        new Timeline(view).revisionAbove(revision, wallMs - windowMs, wallMs));
  }

  public synchronized void start(ScheduledExecutorService scheduler) {
    repeat(scheduler, "housekeeping", this::tick, settings.get().intervalMs());
    repeat(scheduler, "ending long waits", group::endLongWaits, WAITS_EVERY_MS);
    repeat(scheduler, "following the group time", group::followTime, WAITS_EVERY_MS);
  }

  private void repeat(
      ScheduledExecutorService scheduler, String name, Runnable task, long everyMs) {
    Runnable repeated = new RepeatedTask(name + " of group " + group.groupId(), task);
    tasks.add(AlignedTimer.start(scheduler, everyMs, everyMs, repeated));
  }

  /** Runs one maintenance pass; call it directly when {@link #start} is not used. */
  public synchronized void tick() {
    long nowMs = monotonicMs.getAsLong();
    Position position = group.machine().position();
    window.sample(nowMs, position.revision());
    group.machine().upkeep().reclaimSpace();
    logDiscards(position);
    if (group.machine().failure() != null) {
      return;
    }
    boolean leads = group.replica().isLeader();
    boolean lacksCatalog = host.catalog().get().isEmpty();
    if (!leads || lacksCatalog) {
      ledSinceMs = nowMs;
    }
    // A stalled group would otherwise queue one command of each kind per tick.
    boolean proposes = leads && inFlight.get() == 0;
    // After a restart, local holds are taken again only when the catalog has come.
    boolean awaitsHolds = (lacksCatalog || lackedCatalog) && !host.diskNearlyFull().getAsBoolean();
    lackedCatalog = lacksCatalog;
    maintainHistory(nowMs, leads, proposes && !awaitsHolds).forEach(this::propose);
    if (!proposes) {
      return;
    }
    if (!hasCheckpointed || nowMs - lastCheckpointMs >= settings.get().checkpointEveryMs()) {
      checkpoint(nowMs, position);
    }
  }

  private void logDiscards(Position position) {
    long discards = group.machine().deletions().discards();
    if (discards > loggedDiscards) {
      LOG.warn(
          "history discarded, a replica's disk has no space for deleted values group={} compact_revision={}",
          group.groupId(),
          position.compactRevision());
    }
    loggedDiscards = discards;
  }

  /** Measures the history, and returns the compactions that are due if this replica proposes. */
  private List<Command> maintainHistory(long nowMs, boolean leads, boolean proposes) {
    try (StateView view = group.machine().view()) {
      HistoryShares shares = new HistoryShares(view.historyUsage(), view.compactRevisions());
      long limitBytes =
          Math.min(
              settings.get().windowBytes(),
              host.budget().limitOf(group.groupId(), shares.totalBytes()));
      host.reports().accept(HistoryReport.of(view, shares, limitBytes));
      List<HistoryHold> holds =
          group
              .historyHolds()
              .enforce(nowMs, leads, host.diskNearlyFull().getAsBoolean(), shares, limitBytes);
      return proposes ? compactions(view, shares, limitBytes, holds, nowMs) : List.of();
    } catch (RevisionException e) {
      LOG.debug(
          "group {}: compacted while it was measured; the next tick retries", group.groupId());
      return List.of();
    }
  }

  /** The commands that satisfy the limits on the age and size of the history. */
  private List<Command> compactions(
      StateView view, HistoryShares shares, long limitBytes, List<HistoryHold> holds, long nowMs) {
    long maxRevision = view.position().revision();
    long revision = Math.max(markedRevision(view, nowMs), window.compactRevision(nowMs));
    // Without a catalog, neither way to limit the size is known to be right, so only the age
    // counts.
    Optional<Boolean> isByTenant = host.catalog().get().map(FormatLevel.LARGE_DATA::isActiveIn);
    if (!isByTenant.orElse(true)) {
      long byCount = view.position().revision() - settings.get().windowRevisions();
      revision = Math.max(revision, Math.max(byCount, shares.groupRevisionFor(limitBytes)));
    }
    revision = group.historyHolds().limit(holds, Math.min(revision, maxRevision));
    List<Command> commands = new ArrayList<>(advances(view, revision));
    if (revision > view.position().compactRevision()) {
      commands.add(new Command.Compact(revision));
    }
    if (isByTenant.orElse(false)) {
      HistoryShares left = new HistoryShares(shares.usage(), shares.compact().withGroup(revision));
      commands.addAll(left.compactions(limitBytes, maxRevision, holds));
    }
    return commands;
  }

  /**
   * etcd's clients watch from the current revision, which a large change can't serve once it has
   * left the history. So its tenant gets a new revision then.
   */
  private List<Command> advances(StateView view, long compactRevision) {
    CatalogView catalog = host.catalog().get().orElse(null);
    List<Command> commands = new ArrayList<>();
    if (catalog == null || !FormatLevel.SAFE_DEFAULTS.isActiveIn(catalog)) {
      return commands;
    }
    group
        .machine()
        .largeLastChanges()
        .forEach((tenantId, lastChange) -> {
          Operation advance =
              new Operation.Revise(
                  tenantId, 0, catalog.getEpoch(), Operation.Revise.Action.ADVANCE, lastChange);
          if (view.ownership().accepts(advance)
              && !view.ownership().pause(tenantId).isActive()
              && (lastChange <= Math.max(compactRevision, view.compactRevision(tenantId))
                  || lastChange <= oldestReadable(view, tenantId, lastChange - 1))) {
            commands.add(new Command.Data(advance));
          }
        });
    return commands;
  }

  /** The revision at the start of the retention window by the time marks; 0 when unknown. */
  private long markedRevision(StateView view, long nowMs) {
    if (nowMs - ledSinceMs < NEW_LEADER_GRACE_MS) {
      return 0;
    }
    // A clock that jumps ahead must not expire the history.
    long wallMs = group.clock().wallMs();
    long startMs =
        Math.min(group.clock().clusterTime().earliestMs(), nowMs + wallOffsetMs)
            - settings.get().windowMs();
    return new Timeline(view).at(startMs, wallMs).map(Timeline.Point::revision).orElse(0L);
  }

  private void checkpoint(long nowMs, Position position) {
    Checkpoint last = group.machine().lastCheckpoint();
    boolean isCompared =
        last == null
            ? position.revision() == 0
            : last.revision() == position.revision() && last.comparedRevision() == last.revision();
    if (isCompared) {
      return;
    }
    hasCheckpointed = true;
    lastCheckpointMs = nowMs;
    propose(
        last == null
            ? new Command.Checkpoint(0, 0)
            : new Command.Checkpoint(last.index(), last.checksum()));
  }

  private void propose(Command command) {
    inFlight.incrementAndGet();
    group
        .propose(command)
        .whenComplete((result, error) -> {
          inFlight.decrementAndGet();
          if (error != null) {
            // The next tick retries if it is still needed.
            LOG.debug("group {}: {} was not applied", group.groupId(), command, error);
          }
        });
  }

  @Override
  public synchronized void close() {
    tasks.forEach(AlignedTimer::cancel);
    host.budget().remove(group.groupId());
  }
}
