package io.quorate.storage.background.scrub;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.replica.Replica;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.finding.DamageCounts;
import io.quorate.storage.platform.finding.DamageCounts.FileKind;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all files of this node's replicas in the background, one replica at a time, and checks
 * them. A round begins with the log's segments, and continues with the log entries, the snapshots
 * and the store of each replica that is due. Each part deals with the damage that it finds.
 *
 * <p>Thread-safe; the work runs on a thread of its own.
 */
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final long TICK_MS = 1_000;

  /** The throttle is called once for this many bytes, since a call costs more than a small key. */
  private static final int PIECE_BYTES = 256 << 10;

  private final Replicas replicas;
  private final LogScrub log;
  private final PeerScrubs peers;
  private final BackgroundThrottle throttle;
  private final DamageCounts damage;
  private final LongSupplier intervalMs;
  private final BooleanSupplier isRestoring;
  private final AtomicLong bytesRead = new AtomicLong();
  // Requests during shutdown are dropped.
  private final ScheduledExecutorService thread =
      new ScheduledThreadPoolExecutor(
          1, new DefaultThreadFactory("scrub", true), new ThreadPoolExecutor.DiscardPolicy());
  private final RepeatedTask rounds = new RepeatedTask("scrubbing", this::round);
  private volatile boolean closed;

  // Guarded by this, as are the fields of its values.
  private final Map<String, Progress> byGroup = new HashMap<>();
  private boolean isRoundQueued;

  private final class Progress {
    final ScrubSchedule schedule = new ScrubSchedule(intervalMs);
    final ScrubStatus.Builder last = ScrubStatus.newBuilder();
    long completedMs = MonotonicClock.nowMs();
    boolean isRunning;
  }

  /**
   * @param intervalMs the pause between two scrubs of a replica; 0: only on request
   * @param isRestoring whether the cluster runs a restore, which postpones scheduled scrubs
   */
  public Scrubber(
      Replicas replicas,
      LogScrub log,
      PeerScrubs peers,
      BackgroundThrottle throttle,
      DamageCounts damage,
      LongSupplier intervalMs,
      BooleanSupplier isRestoring) {
    this.replicas = replicas;
    this.log = log;
    this.peers = peers;
    this.throttle = throttle;
    this.damage = damage;
    this.intervalMs = intervalMs;
    this.isRestoring = isRestoring;
  }

  public void start() {
    rounds.start(thread, TICK_MS, TICK_MS);
  }

  /**
   * Schedules the first scrub of a replica that was just opened.
   *
   * @param isNew whether it has no files from earlier
   */
  public synchronized void opened(String groupId, boolean isNew) {
    progress(groupId).schedule.opened(MonotonicClock.nowMs(), isNew);
  }

  /** Scrubs a replica as soon as it serves and the running scrubs have ended. */
  public synchronized void request(String groupId) {
    progress(groupId).schedule.request();
    if (!isRoundQueued) {
      isRoundQueued = true;
      thread.execute(rounds);
    }
  }

  public synchronized ScrubStatus status(String groupId) {
    Progress progress = progress(groupId);
    String waiting = progress.schedule.isDue(MonotonicClock.nowMs()) ? "queued" : "idle";
    return progress.last.clone().setState(progress.isRunning ? "running" : waiting).build();
  }

  /** The bytes that all scrubs have read. */
  public long bytesRead() {
    return bytesRead.get();
  }

  /** The longest time since a replica's last complete scrub, or else since it was first opened. */
  public synchronized double oldestAgeSeconds() {
    long nowMs = MonotonicClock.nowMs();
    return byGroup.values().stream()
        .mapToDouble(progress -> (nowMs - progress.completedMs) / 1e3)
        .max()
        .orElse(0);
  }

  private Progress progress(String groupId) {
    return byGroup.computeIfAbsent(groupId, _ -> new Progress());
  }

  private void round() {
    Map<Replica, Progress> due = beginDue(isRestoring.getAsBoolean());
    try {
      boolean isLogDamaged = !due.isEmpty() && scrubSegments();
      due.forEach((replica, progress) -> scrub(replica, progress, isLogDamaged));
    } catch (CancellationException e) {
      LOG.debug("scrub cancelled, the node is stopping", e);
    } finally {
      synchronized (this) {
        due.values().forEach(progress -> progress.isRunning = false);
      }
    }
  }

  private synchronized Map<Replica, Progress> beginDue(boolean besideRestore) {
    isRoundQueued = false;
    byGroup.keySet().removeIf(groupId -> replicas.find(groupId).isEmpty());
    Map<Replica, Progress> due = new LinkedHashMap<>();
    for (Replica replica : replicas.all()) {
      Progress progress = progress(replica.groupId());
      if (replica.serving().isPresent()
          && progress.schedule.mayBegin(MonotonicClock.nowMs(), besideRestore)) {
        progress.schedule.begun(MonotonicClock.nowMs());
        progress.isRunning = true;
        due.put(replica, progress);
      }
    }
    return due;
  }

  private boolean scrubSegments() {
    return counted(FileKind.LOG, log.segments().test(new Pace()));
  }

  private void scrub(Replica replica, Progress progress, boolean isLogDamaged) {
    long startMs = MonotonicClock.nowMs();
    Pace pace = new Pace();
    try {
      Group group = replica.serving().orElseThrow(() -> new CancellationException("it stopped"));
      Set<FileKind> damaged = EnumSet.noneOf(FileKind.class);
      boolean areEntriesDamaged = log.entries().test(group.groupId(), pace);
      if (isLogDamaged || areEntriesDamaged) {
        damaged.add(FileKind.LOG);
      }
      if (areEntriesDamaged && !isLogDamaged) {
        damage.found(FileKind.LOG);
      }
      // Snapshots come before the store, because a damaged store is rebuilt from them.
      if (counted(FileKind.SNAPSHOT, new SnapshotScrub(group, peers).run(pace))) {
        damaged.add(FileKind.SNAPSHOT);
      }
      group.machine().upkeep().scrubStore(pace);
      Throwable failure = group.machine().failure();
      if (failure == null) {
        replica.passedScrub();
      } else if (failure.getCause() instanceof StoreDamagedException) {
        damaged.add(FileKind.STORE);
      } else if (damaged.isEmpty()) {
        // The store may not have been read, so the result is neither intact nor damaged.
        throw new CancellationException("the replica failed");
      }
      complete(replica.groupId(), progress, startMs, pace.bytes, damaged);
    } catch (CancellationException e) {
      LOG.info("scrub cancelled group={} reason={}", replica.groupId(), e.getMessage());
      retry(progress);
    } catch (RuntimeException e) {
      LOG.warn("scrub failed group={}", replica.groupId(), e);
      retry(progress);
    }
  }

  private synchronized void retry(Progress progress) {
    progress.isRunning = false;
    progress.schedule.opened(MonotonicClock.nowMs(), false);
  }

  private synchronized void complete(
      String groupId, Progress progress, long startMs, long bytes, Set<FileKind> damaged) {
    List<String> kinds = damaged.stream().map(FileKind::label).toList();
    long nowMs = MonotonicClock.nowMs();
    progress.isRunning = false;
    progress.completedMs = nowMs;
    progress.schedule.ended(nowMs);
    progress
        .last
        .setEndedAtMs(System.currentTimeMillis())
        .setDurationMs(nowMs - startMs)
        .setBytes(bytes)
        .setFoundDamage(!kinds.isEmpty())
        .clearDamagedFiles()
        .addAllDamagedFiles(kinds);
    LOG.info(
        "scrub ended group={} bytes={} duration_ms={} damaged_files={}",
        groupId,
        bytes,
        nowMs - startMs,
        kinds);
  }

  private boolean counted(FileKind kind, boolean isDamaged) {
    if (isDamaged) {
      damage.found(kind);
    }
    return isDamaged;
  }

  /** Counts and throttles the bytes of one scrub, and cancels it when the node stops. */
  private final class Pace implements IntConsumer {
    long bytes;
    private int pending;

    @Override
    public void accept(int read) {
      if (closed) {
        throw new CancellationException("the node stops");
      }
      bytes += read;
      pending += read;
      bytesRead.addAndGet(read);
      if (pending >= PIECE_BYTES) {
        throttle.pass(pending, () -> closed);
        pending = 0;
      }
    }
  }

  /** Cancels the running scrub. Its store stays open until the scrub has released it. */
  @Override
  public void close() {
    closed = true;
    thread.shutdown();
  }
}
