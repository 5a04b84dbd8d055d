package io.quorate.storage.data.apply.write;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * Decides which log entries get a {@link TimeMark}, and writes it. The last mark is cached, so an
 * entry without one costs a few comparisons. On the apply thread.
 */
public final class TimeMarkWriter {
  private final KeyWriter writer;
  private @Nullable TimeMark last;

  public TimeMarkWriter(KeyWriter writer) {
    this.writer = writer;
    Version stored = writer.present(TimeMark.storeKey());
    this.last = stored == null ? null : TimeMark.read(stored.value());
  }

  public @Nullable TimeMark last() {
    return last;
  }

  /**
   * Ends an entry that has a wall-clock time. A mark shares the entry's last revision. Only a mark
   * that starts the mapping, or starts it again after a clock went back, is written for an entry
   * that changed nothing, and then takes a revision.
   *
   * @return the group's revision after the entry
   */
  public long endEntry(long wallMs, long term, long revisionBefore, long revision) {
    TimeMark previous = last;
    if (previous == null || previous.isAheadOf(wallMs)) {
      if (revision == 0) {
        return 0;
      }
      long first = Math.max(revision, revisionBefore + 1);
      write(wallMs, term, revisionBefore, first, first);
      return first;
    }
    boolean isDue = term != previous.term() || wallMs > TimeMark.endOfSlot(previous.wallMs());
    if (isDue && revision != revisionBefore) {
      long orderedMs = Math.max(wallMs, previous.wallMs());
      write(orderedMs, term, revisionBefore, previous.orderedFrom(), revision);
    }
    return revision;
  }

  private void write(long wallMs, long term, long revisionBefore, long orderedFrom, long revision) {
    // Replicas of different software versions must compute the same id.
    ByteWriter hashed = new ByteWriter(5 * Long.BYTES).i64(last == null ? 0 : last.historyId());
    hashed.i64(wallMs).i64(term).i64(revision).i64(writer.checksum());
    long hash = XxHash64.hash(hashed.finish());
    TimeMark mark = new TimeMark(wallMs, term, revisionBefore, orderedFrom, hash == 0 ? 1 : hash);
    writer.put(TimeMark.storeKey(), mark.value(), revision);
    last = mark;
  }
}
