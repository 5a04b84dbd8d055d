package io.quorate.storage.control.job.move;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.AbsentShards;
import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.apply.handover.ShardExport;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.quota.ClusterUsage;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the current move of each job on a thread of its own, while this node leads {@code meta}. The
 * catalog limits the number of such jobs. {@link #tick} is for the reconciler thread.
 */
public final class MoveDrivers {
  private static final Logger LOG = LoggerFactory.getLogger(MoveDrivers.class);
  private static final long RETRY_MS = 100;
  private static final long WAIT_MS = 500;
  private static final long CATALOG_TIMEOUT_MS = 5_000;
  private static final int MAX_ABSENT_RANGES = 10_000;

  private final MoveCalls calls;
  private final CatalogFeed feed;
  private final CatalogService catalog;
  private final ClusterUsage usage;
  private final BackgroundThrottle throttle;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("moves", true));
  private final Map<Long, Run> running = new ConcurrentHashMap<>();
  private final MoveRepairRunner repairs;

  public MoveDrivers(
      MoveCalls calls,
      CatalogFeed feed,
      CatalogService catalog,
      NodeStates states,
      ClusterUsage usage,
      BackgroundThrottle throttle) {
    this.calls = calls;
    this.feed = feed;
    this.catalog = catalog;
    this.usage = usage;
    this.throttle = throttle;
    this.repairs = new MoveRepairRunner(calls, feed, catalog, states, threads);
  }

  /** Starts a driver for each move that has none. */
  public void tick(Group meta) {
    for (JobRecord job : view().getJobsList()) {
      ShardMove move = job.getMove().getCurrent();
      if (job.getMove().hasCurrent() && !running.containsKey(move.getMoveId())) {
        Run run = new Run(meta, job.getJobId(), move);
        running.put(move.getMoveId(), run);
        threads.execute(run);
      }
    }
    repairs.tick(meta, view());
  }

  /** Whether a group may own shards that the catalog has lost in a recovery. */
  public boolean isRepairPending(CatalogView view) {
    return repairs.blocksRemoval(view);
  }

  /** The ids of the tenants whose moves are ready for their handover. */
  public Set<Integer> readyToHandOver() {
    return running.values().stream()
        .filter(run -> run.isReadyToHandOver)
        .map(run -> run.move.getTenantId())
        .collect(Collectors.toSet());
  }

  /** What the current moves have staged. Thread-safe. */
  public List<CopyProgress> progress() {
    return running.values().stream()
        .map(run ->
            CopyProgress.newBuilder()
                .setJobId(run.jobId)
                .setGroupId(run.move.getTarget())
                .setKeys(run.staged.getKeys())
                .setBytesDone(run.staged.getBytes())
                .build())
        .toList();
  }

  /**
   * The routed shards that a local replica lacks, for the plan of a recovery. Thread-safe, and
   * empty unless a recovery may be needed.
   */
  public List<AbsentShards> absentShards(Group group) {
    CatalogView view = view();
    boolean isNeeded =
        group.replica().leaderId() == null
            || (group.replica().isLeader() && view.getCluster().getRecoveredAtMs() != 0);
    if (!isNeeded) {
      return List.of();
    }
    Ownership ownership = group.machine().ownership();
    return view.getRoutesList().stream()
        .filter(route -> route.getGroupId().equals(group.groupId()) && ownership.lacks(route))
        .limit(MAX_ABSENT_RANGES)
        .map(route ->
            AbsentShards.newBuilder()
                .setTenantId(route.getTenantId())
                .setFirstShard(route.getFirstShard())
                .setLastShard(route.getLastShard())
                .build())
        .toList();
  }

  /** Ends the drivers after their current steps. */
  public void stop() {
    threads.shutdown();
  }

  private CatalogView view() {
    return feed.current().orElse(CatalogView.getDefaultInstance());
  }

  private final class Run implements Runnable, MoveDriver.Ports {
    private final Group meta;
    private final long jobId;
    private final ShardMove move;
    private final Map<String, MovePhase> phases = new ConcurrentHashMap<>();
    private String lastError = "";
    private volatile boolean isReadyToHandOver;
    private volatile MoveStatus staged = MoveStatus.getDefaultInstance();

    Run(Group meta, long jobId, ShardMove move) {
      this.meta = meta;
      this.jobId = jobId;
      this.move = move;
    }

    /** Empty when this node is no longer to drive the move. */
    private Optional<JobRecord> job() {
      return view().getJobsList().stream()
          .filter(job -> job.getMove().getCurrent().equals(move))
          .findFirst()
          .filter(job -> meta.replica().isLeader() && !threads.isShutdown());
    }

    @Override
    public void run() {
      LOG.info(
          "moving shards job={} tenant={} shards={}-{} source={} target={}",
          jobId,
          move.getTenantId(),
          move.getFirstShard(),
          move.getLastShard(),
          move.getSource(),
          move.getTarget());
      try {
        MoveDriver driver = new MoveDriver(this, move);
        for (Optional<JobRecord> job = job(); job.isPresent(); job = job()) {
          long waitMs = step(driver, job.get());
          isReadyToHandOver = driver.isReadyToHandOver();
          TimeUnit.MILLISECONDS.sleep(waitMs);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        running.remove(move.getMoveId());
      }
    }

    /** Returns how long to wait before the next step. */
    private long step(MoveDriver driver, JobRecord job) {
      try {
        boolean mayPause = Claims.of(view()).allows(Claim.tenant(Use.HANDOVER, move.getTenantId()));
        return switch (driver.step(job.getMove(), mayPause).toCompletableFuture().join()) {
          case AT_ONCE -> 0;
          case THROTTLED -> {
            throttle.withPriority(job::getPriority).passReplicated(0, () -> false);
            yield 0;
          }
          case LATER, NEVER -> WAIT_MS;
        };
      } catch (RuntimeException e) {
        Throwable cause = GrpcFailure.unwrap(e);
        if (!cause.toString().equals(lastError)) {
          lastError = cause.toString();
          LOG.warn(
              "a step of a move failed job={} error={} cause={}",
              jobId,
              lastError,
              String.valueOf(cause.getCause()));
        }
        return RETRY_MS;
      }
    }

    @Override
    public CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
      // Older nodes don't report which handover their usage includes.
      if (call.getCommand().hasResolveTarget() && FormatLevel.MOVE_CONTINUITY.isActiveIn(view())) {
        usage.decided(move, MoveCodec.outcome(call.getCommand().getResolveTarget()), monotonicMs());
      }
      return calls
          .call(ShardExport.atLevel(call, view().getCluster().getFormatLevel()), timeoutMs)
          .thenApply(reply -> {
            MovePhase phase = reply.getStatus().getPhase();
            if (reply.hasStatus() && phases.put(call.getGroupId(), phase) != phase) {
              LOG.info(
                  "move phase reached job={} phase={} group={}", jobId, phase, call.getGroupId());
            }
            if (call.getCommand().hasStage()) {
              staged = reply.getStatus();
            }
            return reply;
          });
    }

    @Override
    public CompletionStage<MoveWork> record(MoveEvent event) {
      return catalog
          .change(
              meta,
              CatalogChange.newBuilder()
                  .setAdvanceJob(AdvanceJobRequest.newBuilder().setJobId(jobId).setMove(event)))
          .thenApply(changed -> changed.getJob().getMove())
          .toCompletableFuture()
          .orTimeout(CATALOG_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public long monotonicMs() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
  }
}
