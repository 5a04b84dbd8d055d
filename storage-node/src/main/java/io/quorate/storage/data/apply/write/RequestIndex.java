package io.quorate.storage.data.apply.write;

import io.quorate.proto.op.RequestId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The index of one tenant's request ids: it tells which log entries may have applied a request. It
 * takes about six bytes for each id, so a match is only a candidate, which the caller checks in the
 * store. Fewer than one in a thousand new ids has a candidate.
 *
 * <p>Ids expire in the order of their arrival. The index is therefore a queue of {@link
 * IndexSegment}s, which are never resized and are dropped whole. The newest segment is sealed once
 * its first id has expired, so that a few later ids don't keep the memory of a burst.
 *
 * <p>Thread-safe. The lock also keeps readers out of memory that is being freed.
 */
final class RequestIndex {
  private static final int MIN_SEGMENT_IDS = 48;

  /** Up to this size, an index triples. Beyond it, unused slots cost more than further segments. */
  private static final int SMALL_SEGMENT_IDS = 16_384;

  private static final Comparator<Candidate> OLDEST_FIRST =
      Comparator.comparingLong(Candidate::firstIndex);

  private final List<IndexSegment> segments = new ArrayList<>(1);
  private final long seed;
  private volatile long size;
  private volatile long bytes;

  /** The ids of a sealed segment that have not expired. They don't size the next segments. */
  private long sealedIds;

  private boolean isNewestSealed;

  /** The log entries from one index to another, both included. */
  record Candidate(long firstIndex, long lastIndex) {}

  /**
   * Creates an empty index.
   *
   * @param seed unknown to the tenant, which could otherwise choose ids that crowd one part of a
   *     table. It changes only which candidates are false, so replicas need not agree on it.
   */
  RequestIndex(long seed) {
    this.seed = seed;
  }

  private long hash(RequestId id) {
    return mix(id.high() + mix(id.low() + seed));
  }

  private static long mix(long bits) {
    long mixed = (bits ^ bits >>> 32) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ mixed >>> 29) * 0xBF58476D1CE4E5B9L;
    return mixed ^ mixed >>> 32;
  }

  /** The number of ids that have not expired. */
  long size() {
    return size;
  }

  long bytes() {
    return bytes;
  }

  /** Adds the ids of a log entry that is not older than any other in the index. */
  synchronized void add(List<RequestId> ids, long logIndex) {
    long count = size;
    for (RequestId id : ids) {
      writableSegment(count++ - sealedIds).add(hash(id), logIndex);
    }
    size = count;
  }

  private synchronized IndexSegment writableSegment(long ids) {
    if (segments.isEmpty() || isNewestSealed || segments.get(segments.size() - 1).isFull()) {
      long wanted = Math.max(Math.min(2 * ids, SMALL_SEGMENT_IDS), ids / 2);
      IndexSegment next =
          new IndexSegment((int) Math.max(MIN_SEGMENT_IDS, Math.min(wanted, IndexSegment.MAX_IDS)));
      segments.add(next);
      isNewestSealed = false;
      measure();
    }
    return segments.get(segments.size() - 1);
  }

  private synchronized void measure() {
    bytes = segments.stream().mapToLong(IndexSegment::bytes).sum();
  }

  /** The log entries that may have an id, oldest first. */
  synchronized List<Candidate> candidates(RequestId id) {
    long hash = hash(id);
    // This pass has no branch on what it reads, so the cache misses of all segments overlap.
    int occupied = 0;
    for (IndexSegment segment : segments) {
      occupied |= segment.peek(hash);
    }
    if (occupied == 0) {
      return List.of();
    }
    List<Candidate> candidates = new ArrayList<>(0);
    for (IndexSegment segment : segments) {
      segment.addCandidates(hash, candidates);
    }
    candidates.sort(OLDEST_FIRST);
    return List.copyOf(candidates);
  }

  /**
   * Removes the oldest ids.
   *
   * @param oldestIndex the log index of the oldest id that remains
   */
  synchronized void expire(int count, long oldestIndex) {
    long remaining = size - count;
    size = remaining;
    sealedIds = Math.max(0, sealedIds - count);
    while (!segments.isEmpty() && segments.get(0).lastIndex() < oldestIndex) {
      segments.remove(0).free();
      measure();
    }
    if (segments.size() == 1 && segments.get(0).firstIndex() < oldestIndex) {
      isNewestSealed = true;
      sealedIds = remaining;
    }
  }

  /** Removes all ids, and frees their memory. */
  synchronized void clear() {
    segments.forEach(IndexSegment::free);
    segments.clear();
    size = 0;
    sealedIds = 0;
    bytes = 0;
  }
}
