package io.quorate.storage.data.apply.state;

import java.util.Collection;
import java.util.function.LongPredicate;

/**
 * A claim on a group's history: the versions from a revision on are not compacted.
 *
 * @param keyspaces those that the holder reads. The others can still be compacted by themselves,
 *     but not with the whole group.
 */
public record HistoryHold(Holder holder, long revision, LongPredicate keyspaces) {
  /** What needs the history. */
  public enum Kind {
    /** The changes that are not archived yet. */
    ARCHIVE,
    /** A backup, or the first half of a restore in place. */
    BACKUP,
    /** A revert or a restore in place. */
    ROLLBACK,
    /** The comparison at the end of a restore into a new tenant. */
    READ_BACK,
    MOVE
  }

  /**
   * Names the owner of holds.
   *
   * @param id of the job or the move; 0 for a kind of which a group has only one
   */
  public record Holder(Kind kind, long id) {
    public static final Holder ARCHIVE = new Holder(Kind.ARCHIVE, 0);
    public static final Holder READ_BACK = new Holder(Kind.READ_BACK, 0);
  }

  /** Lowers the whole group's compact revision as far as some holds require. */
  public static long limit(Collection<HistoryHold> holds, long wanted) {
    return holds.stream().mapToLong(HistoryHold::revision).reduce(wanted, Math::min);
  }

  /** Lowers one keyspace's compact revision as far as some holds require. */
  public static long limit(Collection<HistoryHold> holds, long keyspace, long wanted) {
    return limit(holds.stream().filter(hold -> hold.keyspaces.test(keyspace)).toList(), wanted);
  }
}
