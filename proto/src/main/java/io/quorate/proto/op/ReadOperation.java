package io.quorate.proto.op;

import io.quorate.proto.key.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** A read of one group's data on behalf of one tenant. Arrays are not copied. */
public sealed interface ReadOperation {
  /**
   * In place of an epoch, marks a read of a past revision at which the group owned the shards. The
   * group serves it from its history, even if the shards have moved since.
   */
  long FORMER_OWNER = (1L << 62) + 1;

  int tenantId();

  long epoch();

  /** The revision to read at, unless it has been compacted; 0 reads the current state. */
  default long revision() {
    return 0;
  }

  /**
   * Reads one key.
   *
   * @param withoutValue leaves the value out, for HEAD
   */
  record Get(int tenantId, int shard, long epoch, long revision, boolean withoutValue, byte[] key)
      implements ReadOperation {}

  /**
   * Reads a range of keys of several shards of the group, merged in key order. A negative revision
   * is an age in milliseconds, which gateways of earlier versions send instead of a {@link
   * RevisionAt}.
   *
   * @param shards the shards to read; the group must own all of them
   * @param start first key, inclusive
   * @param end first key not read; empty for no end
   * @param limit rows at most; the server may stop earlier at its own row, byte and time budget
   * @param maxBytes stops after the row that reaches this many bytes of keys and values
   * @param reverse from the end of the range downwards
   * @param listsPurged lists a purged version as an expired one without a value, instead of
   *     rejecting the scan; needs the format level {@code LONG_RUNNING}
   */
  record Scan(
      int tenantId,
      int[] shards,
      long epoch,
      long revision,
      byte[] start,
      byte[] end,
      int limit,
      int maxBytes,
      boolean keysOnly,
      boolean reverse,
      boolean listsPurged)
      implements ReadOperation {
    /** Longer than any history window. Anything below its negation is an invalid revision. */
    public static final long MAX_AGE_MS = 365L * 24 * 3_600_000;

    public Scan(
        int tenantId,
        int[] shards,
        long epoch,
        long revision,
        byte[] start,
        byte[] end,
        int limit,
        int maxBytes,
        boolean keysOnly,
        boolean reverse) {
      this(
          tenantId, shards, epoch, revision, start, end, limit, maxBytes, keysOnly, reverse, false);
    }

    public static boolean isAge(long revision) {
      return revision < 0 && revision >= -MAX_AGE_MS;
    }
  }

  /**
   * Reads the changes in a range after a revision, in order, or long-polls for the next change.
   *
   * @param shards the shards to read; the group must own all of them
   * @param fromNow returns only the current revision, read linearizably, and no changes
   * @param after the last revision whose changes the caller has
   * @param maxBytes ends a page after the revision that reaches this many bytes
   * @param waitMs how long to wait if there is no change yet; 0 returns at once
   * @param gaps ascending parts of the range that are left out; they need the format level {@code
   *     SAFE_DEFAULTS}
   */
  record Changes(
      int tenantId,
      int[] shards,
      long epoch,
      boolean fromNow,
      long after,
      byte[] start,
      byte[] end,
      ChangeFilter filter,
      int maxBytes,
      int waitMs,
      List<KeyRange> gaps)
      implements ReadOperation {
    public static final int MAX_GAPS = 255;

    /** The ranges that are read, in order. */
    public List<KeyRange> ranges() {
      List<KeyRange> ranges = new ArrayList<>(gaps.size() + 1);
      byte[] from = start;
      for (KeyRange gap : gaps) {
        ranges.add(new KeyRange(from, gap.start()));
        from = gap.end();
      }
      ranges.add(new KeyRange(from, end));
      return ranges;
    }
  }

  /**
   * Finds the revision that the group had at a past time.
   *
   * @param timeMs Unix time
   * @param isExact whether the revision has all of the tenant's changes up to that millisecond; it
   *     needs the format level {@code LONG_RUNNING}
   */
  record RevisionAt(int tenantId, long epoch, long timeMs, boolean isExact)
      implements ReadOperation {
    /** As the time of an exact read, finds the earliest time of the tenant's history. */
    public static final long EARLIEST = 0;

    public RevisionAt(int tenantId, long epoch, long timeMs) {
      this(tenantId, epoch, timeMs, false);
    }
  }

  /**
   * Compares the keys of a range with what their kept versions show for an earlier time. It needs
   * the format level {@code LONG_RUNNING}. The result is a page whose values name what a revert
   * would do. If there is more, its last entry only has the key at which to continue.
   *
   * @param keys the range, its revision and the limits of the page
   * @param beforeMs the changes of this time and later are undone
   * @param rules those that have applied since then
   * @param lost since then
   */
  record KeptDifferences(
      Scan keys, long beforeMs, VersionRules rules, LostVersions lost, boolean onlyDeleted)
      implements ReadOperation {
    @Override
    public int tenantId() {
      return keys.tenantId();
    }

    @Override
    public long epoch() {
      return keys.epoch();
    }

    @Override
    public long revision() {
      return keys.revision();
    }
  }

  /**
   * Relates a revision to the tenant's transactions over several groups, which all groups apply in
   * the order of their commit numbers. The shard is one that the group owns.
   *
   * @param revision not 0
   * @param upTo 0 to describe that revision. Otherwise, it finds the nearest revision that has all
   *     transactions up to this number, and no later one.
   */
  record Commits(int tenantId, int shard, long epoch, long revision, long upTo)
      implements ReadOperation {}

  /** Reads the versions and deletions of a key up to a revision, newest first. */
  record Versions(int tenantId, int shard, long epoch, long revision, int limit, byte[] key)
      implements ReadOperation {
    public static final int MAX_LIMIT = 100;
  }

  /**
   * Reads the versions and deletions that a key's rule has kept, newest first. It needs the format
   * level {@code AUTHORS}.
   *
   * @param below leaves out those of this revision and later, unless a restore has brought them
   * @param skip leaves out this many of the rest
   * @param limit may be 0, to learn whether there are any
   * @param withGaps whether gaps are marked; it needs the format level {@code LONG_RUNNING}
   */
  record KeptVersions(
      int tenantId,
      int shard,
      long epoch,
      long below,
      int skip,
      int limit,
      byte[] key,
      boolean withGaps)
      implements ReadOperation {
    public KeptVersions(
        int tenantId, int shard, long epoch, long below, int skip, int limit, byte[] key) {
      this(tenantId, shard, epoch, below, skip, limit, key, false);
    }
  }

  /**
   * One bounded step of the search for the newest changes of a prefix. It needs the format level
   * {@code LONG_RUNNING}.
   */
  record FindChanges(int tenantId, int[] shards, long epoch, ChangeQuery query, ChangeCursor cursor)
      implements ReadOperation {}

  /**
   * Counts the keys of a range in one shard, for as long as the server's time budget lasts.
   *
   * @param end exclusive; empty: no end
   */
  record Count(int tenantId, int shard, long epoch, long revision, byte[] start, byte[] end)
      implements ReadOperation {}

  /**
   * Runs a {@link Get}, a {@link Scan} or a {@link Count}, and adds the tenant's revision.
   *
   * @param isContinued whether the read continues a request that has begun. It then sees revisions
   *     that the tenant has compacted since, while the group keeps them. It may also be a {@link
   *     Lease}, which finds the lease only while its keys are being deleted.
   */
  record WithRevision(ReadOperation read, boolean isContinued) implements ReadOperation {
    public WithRevision(ReadOperation read) {
      this(read, false);
    }

    public WithRevision {
      if (!(read instanceof Get
          || read instanceof Scan
          || read instanceof Count
          || (isContinued && read instanceof Lease))) {
        throw new IllegalArgumentException(
            "not a read of keys: " + read.getClass().getSimpleName());
      }
    }

    @Override
    public int tenantId() {
      return read.tenantId();
    }

    @Override
    public long epoch() {
      return read.epoch();
    }

    @Override
    public long revision() {
      return read.revision();
    }
  }

  /**
   * Reads a tenant's revisions and size. The shard is one that the group owns.
   *
   * @param withOldest also looks up the tenant's last change before its retained history
   */
  record TenantState(int tenantId, int shard, long epoch, boolean withOldest)
      implements ReadOperation {}

  /**
   * Makes the pending long polls of a range reply at once, so that their callers learn up to which
   * revision nothing has changed.
   */
  record EndPolls(int tenantId, long epoch, byte[] start, byte[] end) implements ReadOperation {}

  /** This read without the {@link WithRevision} around it. */
  default ReadOperation plain() {
    return this instanceof WithRevision wrapped ? wrapped.read() : this;
  }

  /** A read of leases, always of the current state. The shard is one that the group owns. */
  sealed interface OfLeases extends ReadOperation {
    int shard();
  }

  /**
   * Reads a lease.
   *
   * @param keys the maximum number of attached keys to return
   * @param after returns only keys after this one
   */
  record Lease(int tenantId, int shard, long epoch, long leaseId, int keys, LeaseKey after)
      implements OfLeases {}

  /**
   * Lists the tenant's leases in the group, ordered by id.
   *
   * @param afterLeaseId returns only higher ids
   */
  record Leases(int tenantId, int shard, long epoch, long afterLeaseId, int limit)
      implements OfLeases {}
}
