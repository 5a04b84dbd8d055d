package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import org.jspecify.annotations.Nullable;

/**
 * The term of the entries that were appended last, and the range of their indexes.
 *
 * <p>JRaft looks up a term for every message and heartbeat, and does so by fetching the whole entry
 * from the log storage. An entry of large values would be read and hashed each time. One thread
 * adds, any number read.
 */
final class LastTerm {
  private static final StackWalker STACK = StackWalker.getInstance();

  /** From {@link #isWantedByCaller} over the storage to JRaft's method. */
  private static final int CALLER_DEPTH = 2;

  private record Run(long term, long firstIndex, long lastIndex) {}

  private volatile @Nullable Run run;

  /** Adds an entry that was appended to the log. */
  void add(LogId id) {
    Run before = run;
    long first = before != null && before.term == id.getTerm() ? before.firstIndex : id.getIndex();
    run = new Run(id.getTerm(), first, id.getIndex());
  }

  /** The term of an entry; 0 if it is not in the range. */
  long of(long index) {
    Run known = run;
    return known != null && index >= known.firstIndex && index <= known.lastIndex ? known.term : 0;
  }

  /** Forgets the range on truncation, since other entries may reuse the indexes. */
  void clear() {
    run = null;
  }

  /**
   * Whether the storage's method that calls this was called by JRaft only to read a term. JRaft's
   * method is recognized by its name, so a test checks that an upgrade has not renamed it.
   */
  static boolean isWantedByCaller() {
    return STACK.walk(frames ->
        frames
            .skip(CALLER_DEPTH)
            .limit(1)
            .anyMatch(caller ->
                caller.getClassName().equals(LogManagerImpl.class.getName())
                    && caller.getMethodName().equals("getTermFromLogStorage")));
  }
}
