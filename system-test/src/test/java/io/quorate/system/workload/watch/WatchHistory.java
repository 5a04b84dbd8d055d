package io.quorate.system.workload.watch;

import io.quorate.system.workload.watch.KeyChange.Put;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one watcher received.
 *
 * @param spans in order; there are several if the watcher hit a compaction, read its keys again,
 *     and resumed from there
 */
public record WatchHistory(WatchScope scope, List<Span> spans) {
  public WatchHistory {
    spans = List.copyOf(spans);
  }

  /**
   * Events that were received without a gap.
   *
   * @param start by group the revision after which it begins
   * @param base what was read at that, of the load's keys; nothing in a first span
   * @param gap why it ended; null for the last one
   */
  public record Span(
      Map<String, Long> start, Map<String, Put> base, List<WatchEvent> events, @Nullable Gap gap) {
    public Span {
      start = Map.copyOf(start);
      base = Map.copyOf(base);
      events = List.copyOf(events);
    }
  }

  /**
   * What came next was gone.
   *
   * @param end by group, the last position before the gap
   * @param group the group whose history was compacted
   * @param compactRevision the lowest one from which that group can be resumed
   */
  public record Gap(Map<String, Long> end, String group, long compactRevision) {
    public Gap {
      end = Map.copyOf(end);
    }
  }

  /** How many events there were. */
  public int events() {
    return spans.stream().mapToInt(span -> span.events().size()).sum();
  }

  /** How often the watcher had to read its keys again. */
  public int gaps() {
    return spans.size() - 1;
  }
}
