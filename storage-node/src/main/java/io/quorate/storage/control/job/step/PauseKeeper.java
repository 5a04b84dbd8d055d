package io.quorate.storage.control.job.step;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.background.backup.rows.JobPause;
import io.quorate.storage.background.backup.rows.PauseRollback;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.finding.Findings;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the pauses of tenants in the groups that this node leads, as the catalog decides: it commits
 * a pause whose job says so, and rolls back one whose job has ended. No timer ends a pause, and no
 * end waits for the threads of jobs. {@link #tick} is for the reconciler thread.
 */
public final class PauseKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(PauseKeeper.class);
  private static final int THREADS = 2;
  private static final long LONG_PAUSE_MS = TimeUnit.SECONDS.toMillis(30);

  private final BackgroundThrottle throttle;
  private final BooleanSupplier stopping;

  /** The pauses whose end is in progress. So each has at most one task in the queue. */
  private final Set<JobPause> ending = ConcurrentHashMap.newKeySet();

  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, new DefaultThreadFactory("rollbacks", true));

  public PauseKeeper(BackgroundThrottle throttle, BooleanSupplier stopping) {
    this.throttle = throttle;
    this.stopping = stopping;
  }

  public void tick(Group group, CatalogView view) {
    if (group.replica().isLeader()) {
      group
          .machine()
          .ownership()
          .pauses()
          .filter(TenantPause::isActive)
          .forEach(pause -> tick(group, pause, view));
    }
  }

  private void tick(Group group, TenantPause pause, CatalogView view) {
    JobPause own = new JobPause(group, pause.tenantId(), pause.jobId());
    JobRecord job =
        view.getJobsList().stream()
            .filter(running -> running.getJobId() == pause.jobId())
            .findAny()
            .orElse(null);
    if (pause.phase() == TenantPause.Phase.ROLLING_BACK
        || (job == null && view.getRevision() > pause.catalogRevision())) {
      BooleanSupplier cancelled = () -> stopping.getAsBoolean() || !group.replica().isLeader();
      end(
          own,
          () ->
              CompletableFuture.runAsync(
                  () -> new PauseRollback(own, throttle, cancelled).run(), threads));
    } else if (job != null && hasWritten(job)) {
      end(own, () -> group.propose(own.commitOf(job)));
    }
  }

  /** A large deletion writes only after its decision, and then commits by itself. */
  private static boolean hasWritten(JobRecord job) {
    return job.getOverwrite().getCommitting()
        || (job.getRevert().getCommitting() && !job.getRevert().getScope().hasDeletion());
  }

  private void end(JobPause pause, Supplier<CompletionStage<?>> work) {
    if (!threads.isShutdown() && ending.add(pause)) {
      work.get()
          .whenComplete((result, error) -> {
            ending.remove(pause);
            if (error != null) {
              LOG.warn(
                  "pause not ended, retrying group={} job={} error={}",
                  pause.group().groupId(),
                  pause.jobId(),
                  error.toString());
            }
          });
    }
  }

  /** Warnings about the long pauses in a group that this node leads. */
  public static Stream<Finding> findings(Group group, CatalogView view) {
    long nowMs = group.nowMs();
    return group
        .machine()
        .ownership()
        .pauses()
        .filter(pause -> pause.isActive() && nowMs - pause.stampMs() > LONG_PAUSE_MS)
        .map(pause ->
            Findings.warning(
                "tenant_paused",
                "Tenant %s has been paused for %s seconds, while %s."
                    .formatted(
                        TenantDirectory.of(view)
                            .find(pause.tenantId())
                            .map(TenantRecord::getName)
                            .orElse(Integer.toString(pause.tenantId())),
                        TimeUnit.MILLISECONDS.toSeconds(nowMs - pause.stampMs()),
                        (pause.phase() == TenantPause.Phase.ROLLING_BACK
                                ? "the writes of job %s are undone"
                                : "job %s changes its keys")
                            .formatted(pause.jobId())),
                "Check the quorum of meta, and the disks of group %s. A job that still writes can get a higher priority, or be cancelled."
                    .formatted(group.groupId())));
  }

  /** Accepts no more rollbacks; running ones cancel themselves when the node stops. */
  public void stop() {
    threads.shutdown();
  }
}
