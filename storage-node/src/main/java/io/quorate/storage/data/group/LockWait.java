package io.quorate.storage.data.group;

import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.OpenTransactions;
import java.util.List;
import java.util.Set;

/**
 * What a request in the {@link LockQueue} waits for.
 *
 * @param tenantId 0, in a pause, for all tenants
 * @param bytes what the request holds on the heap meanwhile
 * @param groups of a pause, those of its cut; else empty
 * @param stuckTenants of a pause, those whose transactions it does not wait for
 */
public record LockWait(
    Kind kind,
    int tenantId,
    KeyLocks locks,
    long bytes,
    List<String> groups,
    Set<Integer> stuckTenants) {
  public LockWait(Kind kind, int tenantId, KeyLocks locks, long bytes) {
    this(kind, tenantId, locks, bytes, List.of(), Set.of());
  }

  /** The kinds of request. */
  public enum Kind {
    /** Reads or writes keys at once. It waits for intents on them. */
    ACCESS,

    /** Locks keys. It waits for intents on them, and for earlier requests that need them. */
    PREPARE,

    /**
     * Commits a transaction at its home group. It waits for earlier pauses and drains, and for
     * stages of its keys.
     */
    DECIDE,
    /**
     * Locks keys at the home group, and lasts until the attempt is decided. It is both a prepare
     * and a decide.
     */
    STAGE,

    /**
     * Waits until no transaction is applied in only some groups, and lets none commit meanwhile.
     */
    PAUSE,

    /**
     * Waits until the group has no intent and no commit record, and lets none be made meanwhile.
     */
    DRAIN,

    /** Waits for nothing, but counts towards its tenant's limits. */
    COORDINATE
  }

  public static LockWait pause(int tenantId, List<String> groups, Set<Integer> stuckTenants) {
    return new LockWait(Kind.PAUSE, tenantId, KeyLocks.NONE, 0, groups, stuckTenants);
  }

  public static LockWait drain(int tenantId) {
    return new LockWait(Kind.DRAIN, tenantId, KeyLocks.NONE, 0);
  }

  /** Whether it waits for transactions to end, whatever their keys. */
  boolean waitsForEnd(OpenTransactions open) {
    return kind == Kind.DRAIN
        ? open.has(tenantId)
        : kind == Kind.PAUSE
            && !stuckTenants.containsAll(open.oldestRecordsWithin(tenantId, groups).keySet());
  }

  /** Whether it waits for an earlier request of the same tenant, or of all tenants. */
  boolean waitsFor(LockWait earlier) {
    return switch (kind) {
      case ACCESS -> earlier.takesLocks() && locks.conflictsWith(earlier.locks);
      case PREPARE -> earlier.kind == Kind.DRAIN || locks.conflictsWith(earlier.locks);
      case DECIDE ->
          earlier.stopsCommits()
              || (earlier.kind == Kind.STAGE && locks.conflictsWith(earlier.locks));
      case STAGE -> earlier.stopsCommits() || locks.conflictsWith(earlier.locks);
      case PAUSE -> earlier.commits();
      case DRAIN -> earlier.takesLocks() || earlier.commits();
      case COORDINATE -> false;
    };
  }

  private boolean takesLocks() {
    return kind == Kind.PREPARE || kind == Kind.STAGE;
  }

  private boolean commits() {
    return kind == Kind.DECIDE || kind == Kind.STAGE;
  }

  private boolean stopsCommits() {
    return kind == Kind.PAUSE || kind == Kind.DRAIN;
  }
}
