package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;

/** The result of a {@link ReadOperation}. */
public sealed interface ReadResult {
  record Found(Entry entry) implements ReadResult {}

  /** The key is absent as of that revision of its group. */
  record Absent(long revision) implements ReadResult {}

  /**
   * Rows of a scan.
   *
   * @param revision the group's revision at which the rows were read; read the next page at it
   * @param more whether rows may follow after the last one
   * @param lastCommit of a linearizable scan's first page, the highest commit number of the
   *     tenant's transactions over several groups that the revision includes; else 0
   */
  record Page(long revision, boolean more, List<Entry> entries, long lastCommit)
      implements ReadResult {
    public Page(long revision, boolean more, List<Entry> entries) {
      this(revision, more, entries, 0);
    }
  }

  /**
   * The result of a {@link ReadOperation.Commits}.
   *
   * @param last the highest commit number that the revision includes, or 0 if it includes no commit
   * @param next of a described revision, the number that the group applied next, or 0 if absent
   * @param untilMs if the revision is below the requested one, a Unix time before the next write;
   *     else 0
   */
  record CommitPoint(long revision, long last, long next, long untilMs) implements ReadResult {}

  /**
   * The revision of a past time.
   *
   * @param reachedMs the Unix time at which the group had that revision: the requested time, or a
   *     fraction of a second earlier
   * @param clockMs the leader's Unix time when it replied
   */
  record PastRevision(long revision, long reachedMs, long clockMs) implements ReadResult {}

  /**
   * Changes, ascending by revision and then by key. A revision's changes are never split.
   *
   * @param upTo the changes are complete up to this revision; continue after it
   * @param parts ascending by revision. One without changes occurs only with {@link
   *     ChangeFilter#transactions}.
   */
  record Changed(long upTo, List<Change> changes, List<TransactionPart> parts)
      implements ReadResult {
    public Changed(long upTo, List<Change> changes) {
      this(upTo, changes, List.of());
    }

    /** Whether it has nothing to deliver. */
    public boolean isEmpty() {
      return changes.isEmpty() && parts.isEmpty();
    }

    /** The beginning of this page, up to a revision. */
    public Changed until(long last) {
      return upTo <= last
          ? this
          : new Changed(
              last,
              changes.stream().filter(change -> change.revision() <= last).toList(),
              parts.stream().filter(part -> part.revision() <= last).toList());
    }

    /** Bytes of all keys and values. */
    public long bytes() {
      return changes.stream().mapToLong(Change::bytes).sum();
    }
  }

  /**
   * The requested changes have been compacted, at least in part. For a read of keys, it means that
   * the revision is from before the shard moved to this group.
   *
   * @param after the requested revision
   * @param compactRevision changes after this revision can still be read
   */
  record Compacted(long after, long compactRevision) implements ReadResult {
    public QuorateException error(String groupId) {
      return ErrorCode.REVISION_COMPACTED.error(detail(groupId));
    }

    public String detail(String groupId) {
      return "group %s: can't read changes after revision %s: compacted up to %s"
          .formatted(groupId, after, compactRevision);
    }
  }

  /**
   * A lease, with the requested page of its keys.
   *
   * @param more whether keys may follow after the last one
   */
  record LeaseFound(LeaseState lease, List<LeaseKey> keys, boolean more) implements ReadResult {}

  /**
   * A tenant's leases in one group.
   *
   * @param more whether leases may follow after the last one
   */
  record LeasePage(List<LeaseState> leases, boolean more) implements ReadResult {}

  /**
   * The keys of a range, or of its first part.
   *
   * @param revision the group's revision at which they were counted; continue at it
   * @param next the first key that was not counted; empty if the range is complete
   */
  record Counted(long revision, long count, byte[] next) implements ReadResult {}

  /**
   * Versions of a key, newest first.
   *
   * @param more whether the history has older ones
   */
  record VersionPage(boolean more, List<TimedVersion> versions) implements ReadResult {
    /** Bytes of all keys and values. */
    public long bytes() {
      return versions.stream().mapToLong(version -> version.entry().bytes()).sum();
    }
  }

  /**
   * A write of a key, or its deletion.
   *
   * @param timeMs the leader's Unix time; 0 if it is not known
   * @param entry of a deletion, only the key, the mod revision and the modification
   * @param hasGapAfter whether changes between this one and the next newer one were not kept
   */
  record TimedVersion(long timeMs, Entry entry, boolean hasGapAfter) {
    public TimedVersion(long timeMs, Entry entry) {
      this(timeMs, entry, false);
    }

    public boolean isDeletion() {
      return entry.version() == 0;
    }
  }

  /**
   * The result of a {@link ReadOperation.FindChanges}.
   *
   * @param entries with modifications and without values; a deletion has the version 0
   * @param resumeAt the highest revision at which this step has seen a change that no earlier page
   *     had, or at which it has ended early; else 0
   * @param windowStartMs the group's history window has all changes from this Unix time on
   * @param work of the rows that the step has visited
   */
  record FoundChanges(
      List<Entry> entries, ChangeCursor next, long resumeAt, long windowStartMs, long work)
      implements ReadResult {}

  /** A successful read, and the tenant's current revision when it was made. */
  record AtRevision(long tenantRevision, ReadResult result) implements ReadResult {}

  /**
   * A tenant's revisions and size in a group.
   *
   * @param revision the tenant's last change, or the group's revision if that is not tracked
   * @param compactRevision up to which the tenant itself has compacted; 0 if it has not
   * @param emptyAt the revision at which tracking began, if the tenant had no keys then; else 0
   * @param bytes the size of its keys and their current values
   * @param oldest the tenant's last change before its retained history; 0 if it was not requested,
   *     or if its keys are not known
   * @param oldestKeys the keys that this change wrote or deleted, ascending
   */
  record TenantState(
      boolean isTracked,
      long revision,
      long compactRevision,
      long emptyAt,
      long bytes,
      long oldest,
      List<byte[]> oldestKeys)
      implements ReadResult {}

  /** This result without the {@link AtRevision} around it. */
  default ReadResult plain() {
    return this instanceof AtRevision wrapped ? wrapped.result() : this;
  }

  record Refused(ErrorCode code, String detail) implements ReadResult {}
}
