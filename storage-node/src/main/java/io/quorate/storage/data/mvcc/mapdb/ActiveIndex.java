package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The index of a history file that is not sealed yet: the offset and the key hash of each record,
 * in append order. Writes append in revision order, so a read skips all that is older than its
 * revision.
 *
 * <p>Every put adds to the index and few reads use it, so the writer sorts nothing. A get searches
 * the hashes. A scan sorts the complete runs of records that it needs, and leaves them for later
 * scans.
 *
 * <p>One thread adds, and any number read without locks: an entry is written before the count that
 * makes it visible, and a full array is replaced by a longer copy.
 */
final class ActiveIndex implements HistoryIndex {
  static final int MAX_RECORDS = 32_768;
  static final int SHORT_RUN = 128;
  static final int LONG_RUN = 16 * SHORT_RUN;

  private final HistoryLog log;
  private final AtomicReferenceArray<int @Nullable []> shortRuns =
      new AtomicReferenceArray<>(MAX_RECORDS / SHORT_RUN);
  private final AtomicReferenceArray<int @Nullable []> longRuns =
      new AtomicReferenceArray<>(MAX_RECORDS / LONG_RUN);

  /** The hash in the upper half of an entry, the offset in the lower. Read the count first. */
  private volatile long[] entries = new long[SHORT_RUN];

  private volatile int count;
  private volatile long minSupersededBy = Long.MAX_VALUE;
  private volatile long maxSupersededBy;

  /** False once a record was out of revision order, as when a snapshot is loaded by key. */
  private volatile boolean isByRevision = true;

  // Guarded by this: the sections of the first records.
  private final SortedMap<Long, KeyspaceSection> sections = new TreeMap<>();
  private int measured;

  ActiveIndex(HistoryLog log) {
    this.log = log;
  }

  /** Adds a record that was appended to the log. */
  void add(int offset, int hash, long supersededBy) {
    int at = count;
    long[] array = entries;
    if (at == array.length) {
      array = Arrays.copyOf(array, 2 * at);
      entries = array;
    }
    array[at] = ((long) hash << 32) | offset;
    if (supersededBy > maxSupersededBy) {
      maxSupersededBy = supersededBy;
    } else if (supersededBy < maxSupersededBy && isByRevision) {
      isByRevision = false;
    }
    if (supersededBy < minSupersededBy) {
      minSupersededBy = supersededBy;
    }
    count = at + 1;
  }

  @Override
  public int records() {
    return count;
  }

  @Override
  public long minSupersededBy() {
    return minSupersededBy;
  }

  @Override
  public long maxSupersededBy() {
    return maxSupersededBy;
  }

  private HistoryRecord at(int position) {
    return log.record((int) entries[position]);
  }

  /** A position before which no record was superseded after a revision. */
  private int firstAfter(long revision, int visible) {
    if (!isByRevision || revision < minSupersededBy) {
      return 0;
    }
    // Most readers are close to the end, so the search starts there.
    int high = visible;
    int low = 0;
    for (int step = 1; low == 0 && high - step >= 0; step *= 8) {
      if (at(high - step).supersededBy() > revision) {
        high -= step;
      } else {
        low = high - step + 1;
      }
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (at(middle).supersededBy() > revision) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  @Override
  public @Nullable HistoryRecord find(byte[] key, int hash, long revision) {
    int visible = count;
    long[] array = entries;
    for (int i = firstAfter(revision, visible); i < visible; i++) {
      if ((int) (array[i] >>> 32) == hash) {
        HistoryRecord record = log.record((int) array[i]);
        if (record.compareKey(key) == 0) {
          if (record.isValidAt(revision)) {
            return record;
          } else if (isByRevision) {
            return null; // The key's later versions are newer still.
          }
        }
      }
    }
    return null;
  }

  @Override
  public void byKey(byte[] start, byte[] end, RecordFilter filter, Consumer<RecordStream> streams) {
    int visible = count;
    int position = firstAfter(filter.lowestSupersededAfter(), visible);
    List<HistoryRecord> others = new ArrayList<>();
    while (position < visible) {
      int length = runLength(position, visible);
      if (length > 1) {
        int[] run = run(position, length);
        streams.accept(new SortedRun(log, i -> run[i], 0, length).stream(start, end, filter));
      } else {
        HistoryRecord record = at(position);
        if (record.compareKey(start) >= 0 && record.isBefore(end) && filter.accepts(record)) {
          others.add(record);
        }
      }
      position += length;
    }
    others.sort(HistoryRecord.KEY_ORDER);
    streams.accept(RecordStream.of(others));
  }

  /** The length of the longest complete run that starts at a position; 1 if there is none. */
  private static int runLength(int position, int visible) {
    if (position % LONG_RUN == 0 && position + LONG_RUN <= visible) {
      return LONG_RUN;
    }
    return position % SHORT_RUN == 0 && position + SHORT_RUN <= visible ? SHORT_RUN : 1;
  }

  /** The offsets of a run in key order. Two readers may both sort it, with the same result. */
  private int[] run(int position, int length) {
    AtomicReferenceArray<int @Nullable []> runs = length == LONG_RUN ? longRuns : shortRuns;
    int @Nullable [] run = runs.get(position / length);
    if (run == null) {
      run = sorted(position, position + length).stream().mapToInt(HistoryRecord::offset).toArray();
      runs.set(position / length, run);
    }
    return run;
  }

  /** The records at some positions, in key order. */
  List<HistoryRecord> sorted(int from, int to) {
    HistoryRecord[] records = new HistoryRecord[to - from];
    Arrays.setAll(records, i -> at(from + i));
    HistorySort.byKey(records);
    return Arrays.asList(records);
  }

  @Override
  public void byRevision(List<KeyRange> ranges, long after, Consumer<RecordStream> streams) {
    int visible = count;
    RecordStream appended =
        new RecordStream() {
          private int position = firstAfter(after, visible);

          @Override
          public @Nullable HistoryRecord next() {
            while (position < visible) {
              HistoryRecord record = at(position++);
              if (record.supersededBy() > after && HistoryIndex.contains(ranges, record)) {
                return record;
              }
            }
            return null;
          }
        };
    if (isByRevision) {
      streams.accept(appended);
      return;
    }
    List<HistoryRecord> all = new ArrayList<>();
    for (HistoryRecord record = appended.next(); record != null; record = appended.next()) {
      all.add(record);
    }
    all.sort(HistoryRecord.REVISION_ORDER);
    streams.accept(RecordStream.of(all));
  }

  /** The positions of these sections mean nothing, since there is no key order yet. */
  @Override
  public synchronized List<KeyspaceSection> sections() {
    for (int visible = count; measured < visible; measured++) {
      HistoryRecord record = at(measured);
      sections.compute(
          record.keyspace(),
          (id, section) -> (section == null ? KeyspaceSection.empty(id, 0) : section).with(record));
    }
    return List.copyOf(sections.values());
  }

  @Override
  public void verify(IntConsumer progress) {
    for (int i = 0, visible = count; i < visible; i++) {
      HistoryRecord record = at(i);
      var _ = record.value();
      progress.accept(record.bytes());
    }
  }
}
