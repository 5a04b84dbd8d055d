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

  private static final double MAX_FILES_TO_LIVE = 1.5;
  private static final double MAX_FILES_TO_LIVE_ON_FULL_DISK = 1.1;

  /** Each checkpoint ends a segment, so a quiet group collects small ones. */
  private static final int SMALL_SEGMENTS = 32;

  /** The segment to clean next, of those that have live records. */
  Optional<Segment> victim(List<Segment> segments, boolean isDiskLow) {
    long slotBytes = 0;
    long liveBytes = 0;
    for (Segment segment : segments) {
      slotBytes += segment.slotBytes();
      liveBytes += segment.liveBytes;
    }
    double most = isDiskLow ? MAX_FILES_TO_LIVE_ON_FULL_DISK : MAX_FILES_TO_LIVE;
    // The cleaner's own output is not synced yet, so one run never copies a record twice.
    var synced = segments.stream().filter(Segment::isSynced);
    if (slotBytes > most * liveBytes + slackBytes) {
      return synced
          .filter(segment -> segment.slotBytes() > most * segment.liveBytes)
          .min(Comparator.comparingDouble(one -> (double) one.liveBytes / one.slotBytes()));
    }
    return segments.size() > SMALL_SEGMENTS + 4 * slotBytes / segmentBytes
        ? synced.min(Comparator.comparingLong(segment -> segment.liveBytes))
        : Optional.empty();
  }
}
