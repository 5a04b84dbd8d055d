package io.quorate.storage.data.raft.log;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group's entries, term and vote in the node's shared log.
 *
 * <p>One thread appends and truncates, one at a time votes, and many read. A change is durable once
 * its method reports success. A read error is thrown, never reported as "no entry", and must stop
 * the replica.
 */
public final class GroupLog {
  private static final Logger LOG = LoggerFactory.getLogger(GroupLog.class);

  /** Overhead counted per entry: many small entries grow the index until a snapshot is due. */
  private static final int ENTRY_BYTES = 256;

  private final NodeLog log;
  private final GroupIndex group;
  private final WatermarkRecord watermark;
  private final Consumer<LogDamage> damages;
  private volatile long firstIndex;
  // firstIndex - 1 when empty.
  private volatile long lastIndex;
  private volatile Vote vote;
  private final AtomicLong bytesAppended = new AtomicLong();

  GroupLog(NodeLog log, GroupIndex group, WatermarkRecord watermark, Consumer<LogDamage> damages) {
    this.damages = damages;
    this.log = log;
    this.group = group;
    this.watermark = watermark;
    this.firstIndex = group.firstIndex();
    this.lastIndex = group.lastIndex();
    this.vote = group.vote();
  }

  /**
   * An entry to append.
   *
   * @param parts its bytes, which are read back as one array
   * @param isConfiguration whether it is a membership change, listed by {@link #configurations}
   */
  public record Entry(List<byte[]> parts, boolean isConfiguration) {
    public Entry(byte[] bytes, boolean isConfiguration) {
      this(List.of(bytes), isConfiguration);
    }

    int bytes() {
      int bytes = 0;
      for (byte[] part : parts) {
        bytes += part.length;
      }
      return bytes;
    }
  }

  public long firstIndex() {
    return firstIndex;
  }

  /** One less than the first index when the log is empty. */
  public long lastIndex() {
    return lastIndex;
  }

  /** Bytes appended since the log was opened, including a fixed overhead per entry. */
  public long bytesAppended() {
    return bytesAppended.get();
  }

  /** The size of the entries after an index, counted as in {@link #bytesAppended}. */
  public long bytesAfter(long index) {
    long bytes = 0;
    for (long entry = lastIndex; entry > index && entry >= firstIndex; entry--) {
      GroupIndex.EntryLocation place = group.place(entry);
      bytes += place == null ? 0 : place.size() + ENTRY_BYTES;
    }
    return bytes;
  }

  /** The total size of the retained entries. */
  public long bytes() {
    return group.bytes();
  }

  /** The size of the files that hold the logs of all groups of the node. */
  public long nodeBytes() {
    return log.fileBytes();
  }

  /** The indexes of the configuration (membership change) entries, ascending. */
  public List<Long> configurations() {
    return group.configurations();
  }

  public byte @Nullable [] get(long index) {
    if (index < firstIndex || index > lastIndex) {
      return null;
    }
    try {
      return log.read(group, index);
    } catch (IOException e) {
      throw new IllegalStateException(
          "can't read entry " + index + " of group " + group.groupId, e);
    }
  }

  /** Records that an entry's bytes are damaged, so that the log is not opened again. */
  public void noteDamaged(long index) {
    damages.accept(
        new LogDamage(
            group.groupId,
            LogDamage.Kind.LOG_ENTRY_DAMAGED,
            "entry " + index + " of the log fails its checksum"));
  }

  /** Appends after the last entry. Returns false if the write failed. */
  public boolean append(List<Entry> entries) {
    long from = lastIndex + 1;
    boolean appended = write("append at", from, LogChange.append(group.number, from, entries));
    if (appended) {
      lastIndex = from + entries.size() - 1;
      watermark.appended(lastIndex);
      entries.forEach(entry -> bytesAppended.addAndGet(entry.bytes() + ENTRY_BYTES));
    }
    return appended;
  }

  /**
   * Drops the entries before an index. The truncation is durable before files are deleted, since a
   * power loss does not undo their deletion. It also persists that an emptied log continues at
   * {@code firstIndexKept}.
   */
  public boolean truncatePrefix(long firstIndexKept) {
    if (firstIndexKept <= firstIndex) {
      return true;
    }
    boolean truncated =
        write(
            "drop entries before",
            firstIndexKept,
            LogChange.to(LogChange.DROP_PREFIX, group.number, firstIndexKept));
    if (truncated) {
      firstIndex = firstIndexKept;
      if (firstIndexKept > lastIndex) {
        lastIndex = firstIndexKept - 1;
        watermark.appended(lastIndex);
      }
    }
    return truncated;
  }

  public boolean truncateSuffix(long lastIndexKept) {
    if (lastIndexKept >= lastIndex) {
      return true;
    }
    // Lower the watermark first: a crash in between leaves the log ahead of it, not behind.
    watermark.lowered(lastIndexKept);
    boolean truncated =
        write(
            "drop entries after",
            lastIndexKept,
            LogChange.to(LogChange.DROP_SUFFIX, group.number, lastIndexKept));
    if (truncated) {
      lastIndex = lastIndexKept;
    }
    return truncated;
  }

  /** Drops everything; the next entry will be at {@code nextIndex}, also after a restart. */
  public boolean reset(long nextIndex) {
    if (nextIndex <= 0) {
      throw new IllegalArgumentException("no log begins at " + nextIndex);
    }
    watermark.lowered(Math.min(lastIndex, nextIndex - 1));
    boolean reset =
        write(
            "reset the log to", nextIndex, LogChange.to(LogChange.RESET, group.number, nextIndex));
    if (reset) {
      firstIndex = nextIndex;
      lastIndex = nextIndex - 1;
      watermark.appended(nextIndex - 1);
    }
    return reset;
  }

  public Vote vote() {
    return vote;
  }

  public boolean save(Vote next) {
    boolean saved = write("save the vote of term", next.term(), LogChange.vote(group.number, next));
    if (saved) {
      vote = next;
      watermark.voted(next);
    }
    return saved;
  }

  private boolean write(String what, long index, LogChange change) {
    try {
      log.write(change);
      watermark.changed(change.number());
      return true;
    } catch (IOException e) {
      LOG.error("group {}: can't {} {}", group.groupId, what, index, e);
      return false;
    }
  }
}
