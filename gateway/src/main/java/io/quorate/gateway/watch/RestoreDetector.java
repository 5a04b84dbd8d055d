package io.quorate.gateway.watch;

import io.quorate.gateway.routing.DataLineage;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.RevertJob;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.kv.KeySelector;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Modification;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Detects that a revert or a restore has written only some of a watch's keys. The catalog lists the
 * running jobs, but can arrive after their first writes, so the authors of the changes count too.
 * On its event loop only.
 */
final class RestoreDetector {
  /** How long a job that the catalog does not know is taken to be running. */
  private static final long UNKNOWN_JOB_NANOS = 5_000_000_000L;

  private static final int MAX_WRITERS = 64;

  private final WatchedKeys keys;

  /** The newest jobs that may still run, each with the time when its last change was seen. */
  private final NavigableMap<Long, Long> writers = new TreeMap<>();

  RestoreDetector(WatchedKeys keys) {
    this.keys = keys;
  }

  void saw(Change change, long nowNanos) {
    Modification modified = change.modified();
    Author author = modified == null ? null : modified.author();
    if (author != null && author.jobId() != 0) {
      writers.put(author.jobId(), nowNanos);
      if (writers.size() > MAX_WRITERS) {
        writers.pollFirstEntry();
      }
    }
  }

  /**
   * Whether a position may lie within a job's writes, after all changes up to it were seen.
   *
   * @param catalog from before the position was read, so that the position includes all writes of
   *     the jobs that have ended
   * @param readNanos when the position was read
   */
  boolean isRestoring(TenantDirectory catalog, long readNanos) {
    for (JobRecord job : catalog.view().getJobsList()) {
      if (writers.containsKey(job.getJobId()) || isWriting(job, catalog)) {
        return true;
      }
    }
    writers.headMap(new DataLineage(catalog, keys.tenantId()).lastInPlaceJob(), true).clear();
    writers.values().removeIf(seenNanos -> readNanos - seenNanos >= UNKNOWN_JOB_NANOS);
    return !writers.isEmpty();
  }

  private boolean isWriting(JobRecord job, TenantDirectory catalog) {
    if (RevertJob.reverts(job, keys.tenantId())) {
      RevertScope scope = job.getRevert().getScope();
      return job.getRevert().getWriting()
          && RevertWorks.parts(scope).stream()
              .anyMatch(part -> overlaps(RevertWorks.start(part), RevertWorks.end(part)));
    }
    BackupWork work = BackupWorks.current(job);
    return work.getRestore()
        && (work.getTenant().getTenantId() == keys.tenantId()
            || catalog.groups(keys.tenantId()).contains(work.getGroup()))
        && KeySelector.of(work).spans().stream()
            .anyMatch(span -> overlaps(span.start(), span.end()));
  }

  private boolean overlaps(byte[] start, byte[] end) {
    return isBelow(start, keys.end()) && isBelow(keys.start(), end);
  }

  private static boolean isBelow(byte[] key, byte[] end) {
    return end.length == 0 || Arrays.compareUnsigned(key, end) < 0;
  }
}
