package io.quorate.storage.background.backup.archive;

import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.TimeMark;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of a group's archive: the changes that lead from one point of its history to a later
 * one. The name says all of that, so a listing is enough to link the files, and names sort by time:
 * {@code <end>.<start>.<from revision>.<from history>.<to revision>.<to history>.qseg}.
 *
 * @param startMs since when the writer has led the group without archiving
 * @param endMs a time at which the writer led the group, and had all writes acknowledged until then
 */
public record Segment(long startMs, long endMs, HistoryPoint from, HistoryPoint to) {
  private static final Pattern NAME =
      Pattern.compile(
          "(\\d{13})\\.(\\d{13})\\.(\\d{1,18})\\.([0-9a-f]{16})\\.(\\d{1,18})\\.([0-9a-f]{16})\\.qseg");

  /** Returns empty for a name that is not a segment's, such as that of an unfinished file. */
  public static Optional<Segment> parse(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new Segment(
            Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(1)),
            MoveCodec.point(
                Long.parseLong(parts.group(3)), HexFormat.fromHexDigitsToLong(parts.group(4))),
            MoveCodec.point(
                Long.parseLong(parts.group(5)), HexFormat.fromHexDigitsToLong(parts.group(6)))));
  }

  /** The point that a replica had at a revision, which must not be compacted. */
  public static HistoryPoint pointAt(StateView view, long revision) {
    return MoveCodec.point(revision, TimeMark.historyIdAt(view, revision));
  }

  /** Whether a replica's history, as far as it is not compacted, passes through a point. */
  public static boolean isOwn(StateView view, HistoryPoint point) {
    return point.getRevision() >= view.position().compactRevision()
        && point.getRevision() <= view.position().revision()
        && pointAt(view, point.getRevision()).equals(point);
  }

  /** What the names of all segments that end at that time or later are greater than. */
  public static String namesFrom(long endMs) {
    return String.format(Locale.ROOT, "%013d", Math.max(0, endMs));
  }

  public String name() {
    return String.format(
        Locale.ROOT,
        "%s.%013d.%d.%016x.%d.%016x.qseg",
        namesFrom(endMs),
        startMs,
        from.getRevision(),
        from.getHistoryId(),
        to.getRevision(),
        to.getHistoryId());
  }

  /** Whether one of its changes has that revision. */
  public boolean spans(long revision) {
    return from.getRevision() < revision && revision <= to.getRevision();
  }

  /** For how long both writers led at the same time; negative if one came after the other. */
  public long overlapMs(Segment other) {
    return Math.min(endMs, other.endMs) - Math.max(startMs, other.startMs);
  }
}
