package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.mapdb.SealedIndex.Footer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the {@link SealedIndex} of a history file from its records. For one thread. */
final class IndexWriter {
  private final int[] offsets;
  private final long[] revisions;
  private final int[] hashes;
  private final List<KeyspaceSection> sections = new ArrayList<>();
  private @Nullable KeyspaceSection section;
  private int records;
  private int versions;

  IndexWriter(int maxRecords) {
    this.offsets = new int[maxRecords];
    this.revisions = new long[maxRecords];
    this.hashes = new int[maxRecords];
  }

  /** An upper bound of the size of an index, with the padding before it. */
  static int maxBytes(int records, int keyspaces) {
    return 2 * IndexBlocks.bytesFor(records)
        + BloomFilter.bytesFor(records)
        + (keyspaces + 2) * IndexBlocks.BYTES;
  }

  /** Adds the next record in key order, which the file has at {@code offset}. */
  void add(HistoryRecord record, int offset) {
    long keyspace = record.keyspace();
    if (section == null || section.keyspace() != keyspace) {
      endSection();
    }
    section = (section == null ? KeyspaceSection.empty(keyspace, records) : section).with(record);
    offsets[records] = offset;
    revisions[records++] = record.supersededBy();
    if (!record.isCreation()) {
      hashes[versions++] = record.keyHash();
    }
  }

  private void endSection() {
    if (section != null) {
      sections.add(section);
      section = null;
    }
  }

  /** Writes the index and seals the file. */
  SealedIndex finish(HistoryLog log) throws IOException {
    endSection();
    Footer footer = footer((log.usedBytes() + IndexBlocks.BYTES - 1) & -IndexBlocks.BYTES);
    int start = footer.start();
    byte[] index = new byte[footer.end() - start];
    ByteBuffer out = ByteBuffer.wrap(index);
    int[] byRevision = positionsByRevision();
    int revisionOrderAt = footer.revisionOrderAt() - start;
    for (int i = 0; i < records; i++) {
      out.putInt(IndexBlocks.offsetOf(i), offsets[i]);
      out.putInt(revisionOrderAt + IndexBlocks.offsetOf(i), offsets[byRevision[i]]);
    }
    int filterAt = footer.filterAt() - start;
    for (int i = 0; i < versions; i++) {
      int blockAt = filterAt + BloomFilter.blockOf(hashes[i], footer.filterBytes());
      BloomFilter.add(index, blockAt, hashes[i]);
    }
    for (int i = 0; i < sections.size(); i++) {
      sections.get(i).write(out.position(footer.sectionAt(i) - start));
    }
    footer.write(out.position(index.length - IndexBlocks.BYTES));
    IndexBlocks.addChecksums(index, start);
    log.seal(index, start);
    return new SealedIndex(log, footer);
  }

  private Footer footer(int start) {
    long minSupersededBy = Long.MAX_VALUE;
    long maxSupersededBy = 0;
    long minModRevision = Long.MAX_VALUE;
    for (KeyspaceSection each : sections) {
      minSupersededBy = Math.min(minSupersededBy, each.minSupersededBy());
      maxSupersededBy = Math.max(maxSupersededBy, each.maxSupersededBy());
      minModRevision = Math.min(minModRevision, each.minModRevision());
    }
    return new Footer(
        start,
        records,
        BloomFilter.bytesFor(versions),
        sections.size(),
        minSupersededBy,
        maxSupersededBy,
        minModRevision);
  }

  /** The positions of the key order, sorted within each section by superseding revision. */
  private int[] positionsByRevision() {
    int[] positions = new int[records];
    Arrays.setAll(positions, i -> i);
    int[] scratch = new int[records];
    for (KeyspaceSection each : sections) {
      sort(positions, scratch, each.from(), each.to());
    }
    return positions;
  }

  /** A merge sort, because the JDK sorts integers by a comparator only when they are boxed. */
  private void sort(int[] positions, int[] scratch, int from, int to) {
    if (to - from < 2) {
      return;
    }
    int middle = (from + to) >>> 1;
    sort(positions, scratch, from, middle);
    sort(positions, scratch, middle, to);
    if (revisions[positions[middle - 1]] <= revisions[positions[middle]]) {
      return;
    }
    System.arraycopy(positions, from, scratch, from, middle - from);
    int left = from;
    int right = middle;
    for (int at = from; left < middle; at++) {
      boolean takesLeft = right == to || revisions[scratch[left]] <= revisions[positions[right]];
      positions[at] = takesLeft ? scratch[left++] : positions[right++];
    }
  }
}
