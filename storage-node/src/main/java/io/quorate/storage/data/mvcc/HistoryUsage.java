package io.quorate.storage.data.mvcc;

import java.util.Collection;
import java.util.List;

/**
 * How the history of one keyspace is spread over revisions. Each span is the keyspace's part of one
 * file. The sizes are estimates, because they assume that a span's bytes are spread evenly.
 */
public record HistoryUsage(List<Span> spans) {
  /** The bytes of the versions that the revisions {@code first} to {@code last} superseded. */
  public record Span(long first, long last, long bytes) {
    /** The bytes that a compaction to a revision leaves. */
    public long bytesAfter(long revision) {
      if (revision >= last) {
        return 0;
      }
      return revision < first
          ? bytes
          : (long) Math.ceil((double) bytes * (last - revision) / (last - first + 1));
    }
  }

  /** The history of several keyspaces together. */
  public static HistoryUsage sum(Collection<HistoryUsage> parts) {
    return new HistoryUsage(parts.stream().flatMap(part -> part.spans.stream()).toList());
  }

  /** The bytes that a compaction to a revision leaves. */
  public long bytesAfter(long revision) {
    long bytes = 0;
    for (Span span : spans) {
      bytes += span.bytesAfter(revision);
    }
    return bytes;
  }

  /** The lowest compact revision that leaves at most so many bytes. */
  public long compactRevisionFor(long bytes) {
    long low = 0;
    long high = spans.stream().mapToLong(Span::last).max().orElse(0);
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (bytesAfter(middle) <= bytes) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
