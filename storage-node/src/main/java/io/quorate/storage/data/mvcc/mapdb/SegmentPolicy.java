package io.quorate.storage.data.mvcc.mapdb;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The size of a tree's segments, and which of them are worth cleaning.
 *
 * @param segmentBytes at most 64 MiB, which the offsets of the {@link RecordIndex} can address
 * @param slackBytes less garbage than this is left alone
 */
record SegmentPolicy(int segmentBytes, long slackBytes) {
  static final SegmentPolicy DEFAULT = new SegmentPolicy(64 << 20, 4 << 20);

  /** Records in the newest segments are overwritten in place. Their slots are on the heap. */
  static final int OPEN_SEGMENTS = 4;

  private static final int LIVE_TO_GARBAGE = 2;

  /** Deletions are accepted on a full disk, and they too leave garbage. */
  private static final int FREE_TO_GARBAGE = 4;

  /** Each checkpoint ends a segment, so a quiet group collects small ones. */
  private static final int SMALL_SEGMENTS = 32;

  /** A disk's reserve, which is a twentieth of it, then holds eight segments. */
  private static final int SEGMENTS_PER_DISK = 160;

  private static final int LEAST_SEGMENT_BYTES = 2 << 20;

  /** The zeros that a new segment may claim, its list, and a manifest. */
  private static final long SPARE_BYTES = 1 << 20;

  /** This policy with segments so small that the disk's reserve suffices to clean them. */
  SegmentPolicy onDiskOf(long totalBytes) {
    int bytes =
        (int) Math.min(segmentBytes, Math.max(LEAST_SEGMENT_BYTES, totalBytes / SEGMENTS_PER_DISK));
    return bytes == segmentBytes ? this : new SegmentPolicy(bytes, Math.min(slackBytes, bytes / 2));
  }

  /** More than the space of the copy: a write that finds the disk full stops the replica. */
  static long bytesToClean(long liveBytes) {
    return liveBytes * 5 / 4 + SPARE_BYTES;
  }

  /**
   * The segment to clean next, of those that have live records and whose copy fits.
   *
   * @param usableBytes the free space of their disk
   */
  Optional<Segment> victim(List<Segment> segments, long usableBytes) {
    long slotBytes = 0;
    long liveBytes = 0;
    for (Segment segment : segments) {
      slotBytes += segment.slotBytes();
      liveBytes += segment.liveBytes;
    }
    long tolerated = Math.min(liveBytes / LIVE_TO_GARBAGE, usableBytes / FREE_TO_GARBAGE);
    double most = 1 + (double) tolerated / Math.max(1, liveBytes);
    // The cleaner's own output is not synced yet, so one run never copies a record twice.
    var synced =
        segments.stream()
            .filter(one -> one.isSynced() && bytesToClean(one.liveBytes) <= usableBytes);
    if (slotBytes - liveBytes > tolerated + slackBytes) {
      return synced
          .filter(segment -> segment.slotBytes() > most * segment.liveBytes)
          .min(Comparator.comparingDouble(one -> (double) one.liveBytes / one.slotBytes()));
    }
    return segments.size() > SMALL_SEGMENTS + 4 * slotBytes / segmentBytes
        ? synced.min(Comparator.comparingLong(segment -> segment.liveBytes))
        : Optional.empty();
  }
}
