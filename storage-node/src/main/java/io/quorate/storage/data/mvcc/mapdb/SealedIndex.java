package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The index at the end of a sealed history file. It is read where it is mapped, and only its footer
 * is on the heap. Each part is a whole number of {@link IndexBlocks}.
 *
 * <pre>
 * key order      = offset:i32 for each record, by key and then newest first
 * revision order = offset:i32 for each record, by keyspace and then by superseding revision
 * filter         = a {@link BloomFilter} of the keys that have a version here
 * sections       = one block with a {@link KeyspaceSection} for each keyspace, ascending
 * footer         = one block with a {@link Footer}
 * </pre>
 */
record SealedIndex(HistoryLog log, SealedIndex.Footer footer) implements HistoryIndex {
  /** A watch of few keys reads up to so many records by the key order, and sorts them. */
  private static final int MAX_SORTED_CHANGES = 1_024;

  /** Keys count as few if they have at most one in so many of the records of their section. */
  private static final int MAX_SHARE = 8;

  /** About as many records are read to find both ends of a range in the key order. */
  private static final int READS_PER_RANGE = 32;

  /**
   * The sizes of the parts of an index, and the bounds of its revisions.
   *
   * @param start the offset of the index in the file
   * @param minModRevision the lowest mod revision of a record that is not a creation
   */
  record Footer(
      int start,
      int records,
      int filterBytes,
      int sections,
      long minSupersededBy,
      long maxSupersededBy,
      long minModRevision) {
    /** "QHIST" and the version of the format. */
    private static final long MAGIC = 0x5148_4953_5400_0001L;

    int revisionOrderAt() {
      return start + IndexBlocks.bytesFor(records);
    }

    int filterAt() {
      return revisionOrderAt() + IndexBlocks.bytesFor(records);
    }

    int sectionAt(int number) {
      return filterAt() + filterBytes + number * IndexBlocks.BYTES;
    }

    int end() {
      return sectionAt(sections) + IndexBlocks.BYTES;
    }

    void write(ByteBuffer out) {
      out.putLong(MAGIC).putInt(start).putInt(records).putInt(filterBytes).putInt(sections);
      out.putLong(minSupersededBy).putLong(maxSupersededBy).putLong(minModRevision);
    }

    static Footer read(HistoryLog log) {
      int offset = log.usedBytes() - IndexBlocks.BYTES;
      ByteBuffer in = ByteBuffer.wrap(new IndexBlocks(log).at(offset));
      long magic = in.getLong();
      Footer footer =
          new Footer(
              in.getInt(),
              in.getInt(),
              in.getInt(),
              in.getInt(),
              in.getLong(),
              in.getLong(),
              in.getLong());
      if (magic != MAGIC || footer.end() != log.usedBytes()) {
        throw log.damaged("there is no footer of this format", offset);
      }
      return footer;
    }
  }

  @Override
  public int records() {
    return footer.records();
  }

  @Override
  public long minSupersededBy() {
    return footer.minSupersededBy();
  }

  @Override
  public long maxSupersededBy() {
    return footer.maxSupersededBy();
  }

  private KeyspaceSection section(IndexBlocks blocks, int number) {
    return KeyspaceSection.read(ByteBuffer.wrap(blocks.at(footer.sectionAt(number))));
  }

  /** The number of the first section whose keyspace is not below a given one. */
  private int firstSection(IndexBlocks blocks, long keyspace) {
    int low = 0;
    int high = footer.sections();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (section(blocks, middle).keyspace() < keyspace) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private SortedRun run(IndexBlocks blocks, int from, int to) {
    return new SortedRun(log, position -> blocks.get(footer.start(), position), from, to);
  }

  @Override
  public @Nullable HistoryRecord find(byte[] key, int hash, long revision) {
    if (footer.minModRevision() > revision) {
      return null;
    }
    IndexBlocks blocks = new IndexBlocks(log);
    byte[] bits = blocks.at(footer.filterAt() + BloomFilter.blockOf(hash, footer.filterBytes()));
    return BloomFilter.mayContain(bits, hash)
        ? run(blocks, 0, footer.records()).find(key, revision)
        : null;
  }

  @Override
  public void byKey(byte[] start, byte[] end, RecordFilter filter, Consumer<RecordStream> streams) {
    if (filter.withCreations() || footer.minModRevision() <= filter.writtenUpTo()) {
      streams.accept(new KeyStream(start, end, filter));
    }
  }

  /** Reads one section after the other, and skips those that have no selected record. */
  private final class KeyStream implements RecordStream {
    private final IndexBlocks blocks = new IndexBlocks(log);
    private final byte[] start;
    private final byte[] end;
    private final RecordFilter filter;
    private int nextSection;
    private @Nullable RecordStream current;

    KeyStream(byte[] start, byte[] end, RecordFilter filter) {
      this.start = start;
      this.end = end;
      this.filter = filter;
      this.nextSection = firstSection(blocks, Keyspaces.of(start));
    }

    @Override
    public @Nullable HistoryRecord next() {
      HistoryRecord record = current == null ? null : current.next();
      while (record == null && nextSection < footer.sections()) {
        KeyspaceSection section = section(blocks, nextSection++);
        if (section.keyspace() > Keyspaces.lastBelow(end)) {
          return null;
        } else if (filter.overlaps(section)) {
          current = run(blocks, section.from(), section.to()).stream(start, end, filter);
          record = current.next();
        }
      }
      return record;
    }
  }

  @Override
  public void byRevision(List<KeyRange> ranges, long after, Consumer<RecordStream> streams) {
    IndexBlocks blocks = new IndexBlocks(log);
    long last = Keyspaces.lastBelow(ranges.get(ranges.size() - 1).end());
    int first = firstSection(blocks, Keyspaces.of(ranges.get(0).start()));
    for (int number = first; number < footer.sections(); number++) {
      KeyspaceSection section = section(blocks, number);
      if (section.keyspace() > last) {
        return;
      } else if (section.maxSupersededBy() > after) {
        int from = firstAfter(blocks, section, after);
        boolean isSearchCheaper = section.to() - from > 4 * READS_PER_RANGE * ranges.size();
        // The key order has only the first key of a run.
        RecordStream few =
            isSearchCheaper && !section.hasRuns()
                ? fewChanges(blocks, section, ranges, after)
                : null;
        streams.accept(few != null ? few : changes(from, section.to(), ranges));
      }
    }
  }

  private HistoryRecord inRevisionOrder(IndexBlocks blocks, int position) {
    return log.record(blocks.get(footer.revisionOrderAt(), position));
  }

  private int firstAfter(IndexBlocks blocks, KeyspaceSection section, long revision) {
    int low = section.from();
    int high = section.minSupersededBy() > revision ? low : section.to();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (inRevisionOrder(blocks, middle).supersededBy() > revision) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private RecordStream changes(int from, int to, List<KeyRange> ranges) {
    return new RecordStream() {
      private final IndexBlocks blocks = new IndexBlocks(log);
      private int position = from;

      @Override
      public @Nullable HistoryRecord next() {
        while (position < to) {
          HistoryRecord record = inRevisionOrder(blocks, position++);
          if (HistoryIndex.contains(ranges, record)) {
            return record;
          }
        }
        return null;
      }
    };
  }

  /**
   * Finds changes by the key order; null if the ranges have so large a share of the section's
   * records that the revision order finds the next one soon.
   */
  private @Nullable RecordStream fewChanges(
      IndexBlocks blocks, KeyspaceSection section, List<KeyRange> ranges, long after) {
    SortedRun all = run(blocks, section.from(), section.to());
    List<SortedRun> parts = new ArrayList<>();
    int left = Math.min(MAX_SORTED_CHANGES, (all.to() - all.from()) / MAX_SHARE);
    for (KeyRange range : ranges) {
      int from = all.seek(range.start());
      int to = Math.max(from, range.end().length == 0 ? all.to() : all.seek(range.end()));
      left -= to - from;
      if (left < 0) {
        return null;
      }
      parts.add(run(blocks, from, to));
    }
    List<HistoryRecord> found = new ArrayList<>();
    for (SortedRun part : parts) {
      for (int position = part.from(); position < part.to(); position++) {
        HistoryRecord record = part.at(position);
        if (record.supersededBy() > after) {
          found.add(record);
        }
      }
    }
    found.sort(HistoryRecord.REVISION_ORDER);
    return RecordStream.of(found);
  }

  @Override
  public List<KeyspaceSection> sections() {
    IndexBlocks blocks = new IndexBlocks(log);
    List<KeyspaceSection> sections = new ArrayList<>(footer.sections());
    for (int number = 0; number < footer.sections(); number++) {
      sections.add(section(blocks, number));
    }
    return sections;
  }

  @Override
  public void verify(IntConsumer progress) {
    int offset = 0;
    for (int i = 0; i < footer.records(); i++) {
      HistoryRecord record = log.record(offset);
      var _ = record.value();
      offset += record.bytes();
      progress.accept(record.bytes());
    }
    IndexBlocks blocks = new IndexBlocks(log);
    for (int at = footer.start(); at < footer.end(); at += IndexBlocks.BYTES) {
      var _ = blocks.at(at);
      progress.accept(IndexBlocks.BYTES);
    }
  }
}
