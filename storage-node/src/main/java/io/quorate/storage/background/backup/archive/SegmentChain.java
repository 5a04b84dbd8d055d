package io.quorate.storage.background.backup.archive;

import io.quorate.internal.v1.HistoryPoint;
import io.quorate.runtime.clock.ClusterTime;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The segments of a group's archive that continue one point of its history, such as a backup's.
 * They form a tree: a rolled-back disk or a clone starts another branch, and a segment that two
 * leaders both wrote is a short one. Each segment has one way back to the start, so a restore never
 * mixes branches. Blocks; not thread-safe.
 */
public final class SegmentChain {
  private final ChangeArchive archive;
  private final HistoryPoint start;
  private final long startMs;

  /** The highest revision at which a lost segment ends; 0 if none is known to be lost. */
  private final long lostRevision;

  private ChangeArchive.Listing listing;
  private boolean hasSearchedEarlier;

  /** The segments that continue the start, each with the one that it follows, if any. */
  private final Map<Segment, Optional<Segment>> parents = new HashMap<>();

  private SegmentChain(ChangeArchive archive, HistoryPoint start, long startMs) throws IOException {
    this.archive = archive;
    this.start = start;
    this.startMs = startMs;
    this.lostRevision =
        archive.losses().values().stream().mapToLong(ArchiveLosses::endRevision).max().orElse(0);
    this.listing = archive.list(startMs - ChangeArchive.CLOCK_SLACK_MS);
  }

  /**
   * Links the segments after a point.
   *
   * @param startMs a time at which the group was at that point, or an earlier one
   */
  public static SegmentChain after(ChangeArchive archive, HistoryPoint start, long startMs)
      throws IOException {
    SegmentChain chain = new SegmentChain(archive, start, startMs);
    chain.link(chain.roots(chain.listing.segments()));
    return chain;
  }

  private List<Segment> roots(List<Segment> segments) throws IOException {
    List<Segment> roots = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment.from().equals(start)
          || (start.getRevision() < segment.to().getRevision()
              && archive.contains(segment, start))) {
        roots.add(segment);
      }
    }
    return roots;
  }

  /**
   * Also links the segments that are dated before the start, which happens if either had a wrong
   * clock. That lists the whole archive, so it is done once, and only when something may be
   * missing.
   *
   * @return whether the chain has grown
   */
  public boolean searchEarlier() throws IOException {
    if (hasSearchedEarlier) {
      return false;
    }
    hasSearchedEarlier = true;
    List<Segment> earlier =
        archive.listBefore(startMs - ChangeArchive.CLOCK_SLACK_MS, start.getRevision());
    List<Segment> roots = roots(earlier);
    segments().stream()
        .filter(one -> Objects.requireNonNull(parents.get(one)).isEmpty())
        .forEach(roots::add);
    int linked = parents.size();
    listing =
        new ChangeArchive.Listing(
            Stream.concat(earlier.stream(), listing.segments().stream()).toList(),
            listing.isTruncated());
    parents.clear();
    link(roots);
    return parents.size() > linked;
  }

  /** Links the segments that began before the group had time marks, and those after them. */
  public static SegmentChain afterUpgrade(ChangeArchive archive, long startMs) throws IOException {
    SegmentChain chain = new SegmentChain(archive, HistoryPoint.getDefaultInstance(), startMs);
    chain.link(
        chain.listing.segments().stream().filter(one -> one.from().getHistoryId() == 0).toList());
    return chain;
  }

  private void link(List<Segment> roots) {
    Map<HistoryPoint, List<Segment>> byStart =
        listing.segments().stream().collect(Collectors.groupingBy(Segment::from));
    roots.forEach(root -> parents.put(root, Optional.empty()));
    Deque<Segment> pending = new ArrayDeque<>(roots);
    while (!pending.isEmpty()) {
      Segment parent = pending.poll();
      for (Segment child : byStart.getOrDefault(parent.to(), List.of())) {
        if (parents.putIfAbsent(child, Optional.of(parent)) == null) {
          pending.add(child);
        }
      }
    }
  }

  /** The segments that continue the start, in the order of their end times. */
  public List<Segment> segments() {
    return listing.segments().stream().filter(parents::containsKey).toList();
  }

  /**
   * Whether the newest segment is beyond a gap, or continues a history that replaced this one. A
   * copy of the cluster that was already running at the start is neither.
   */
  public boolean isBroken() {
    if (hasLostItsEnd()) {
      return true;
    }
    if (hasClockGoneBack()) {
      long end = segments().stream().mapToLong(one -> one.to().getRevision()).max().orElseThrow();
      if (listing.segments().stream().anyMatch(one -> one.from().getRevision() > end)) {
        return true;
      }
    }
    Map<HistoryPoint, Segment> byEnd = new HashMap<>();
    listing.segments().forEach(segment -> byEnd.put(segment.to(), segment));
    Segment newest = listing.segments().stream().reduce((a, b) -> b).orElse(null);
    if (newest == null
        || parents.containsKey(newest)
        || newest.endMs() <= startMs
        || newest.to().equals(start)) {
      return false;
    }
    for (Segment earlier = newest; earlier != null; earlier = byEnd.remove(earlier.from())) {
      if (earlier.startMs() < startMs && startMs < earlier.endMs()) {
        return false;
      }
    }
    return true;
  }

  /** A lost segment may have no successor that would reveal the gap. */
  private boolean hasLostItsEnd() {
    long end =
        parents.keySet().stream()
            .mapToLong(one -> one.to().getRevision())
            .max()
            .orElse(start.getRevision());
    return lostRevision > end;
  }

  /** If so, the segment with the last date need not be the newest. */
  private boolean hasClockGoneBack() {
    return parents.entrySet().stream()
        .anyMatch(link ->
            link.getValue()
                .filter(parent -> parent.endMs() > link.getKey().endMs() + ClusterTime.MAX_SKEW_MS)
                .isPresent());
  }

  /** Names a file that may be the reason why the chain ends, as the end of an error message. */
  public String lossNote() {
    return archive.losses().values().stream()
        .filter(mark -> mark.atMs() >= startMs)
        .findFirst()
        .map(mark -> "; " + ArchiveLosses.describe(mark))
        .orElse("");
  }

  /** Whether the archive has later segments than fit into memory. */
  public boolean isTruncated() {
    return listing.isTruncated();
  }

  /** The segments of the branch that was archived most recently. */
  public List<Segment> newestBranch() {
    Set<Segment> continued =
        parents.values().stream().flatMap(Optional::stream).collect(Collectors.toSet());
    return segments().stream()
        .filter(segment -> !continued.contains(segment))
        .reduce((a, b) -> b)
        .map(this::pathTo)
        .orElse(List.of());
  }

  /** The segments from the start to that one, which must be among {@link #segments}. */
  public List<Segment> pathTo(Segment last) {
    List<Segment> path = new ArrayList<>();
    for (Optional<Segment> next = Optional.of(last);
        next.isPresent();
        next = Objects.requireNonNull(parents.get(next.get()))) {
      path.add(next.get());
    }
    Collections.reverse(path);
    return path;
  }

  /** The segments that lead from the start to a point; empty if no unbroken chain does. */
  public Optional<List<Segment>> pathTo(HistoryPoint target) throws IOException {
    if (target.getRevision() <= start.getRevision()) {
      return target.equals(start) ? Optional.of(List.of()) : Optional.empty();
    }
    for (Segment segment : segments()) {
      if (archive.contains(segment, target)) {
        return Optional.of(pathTo(segment));
      }
    }
    return searchEarlier() ? pathTo(target) : Optional.empty();
  }
}
