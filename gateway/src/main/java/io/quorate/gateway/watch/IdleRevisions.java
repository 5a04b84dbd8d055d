package io.quorate.gateway.watch;

import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.model.watch.WatchCursor;
import java.util.HashMap;
import java.util.Map;

/**
 * What a plain watch has shown about the revisions without watched changes. An atomic watch skips
 * them, so that their compaction does not end it. On its event loop only.
 */
final class IdleRevisions {
  /** By group, a span that includes all changes that the atomic watch has yet to deliver. */
  private final Map<String, Pending> pending = new HashMap<>();

  private record Pending(long first, long last) {}

  /** Records a page of the plain watch, and returns whether it has undelivered changes. */
  boolean saw(WatchPage page, Positions delivered) {
    Map<String, Long> done = delivered.byGroup();
    pending
        .entrySet()
        .removeIf(span -> span.getValue().last() <= done.getOrDefault(span.getKey(), 0L));
    boolean hasNews = false;
    for (RevisionChanges event : page.transactions()) {
      if (event.revision() > done.getOrDefault(event.group(), 0L)) {
        hasNews = true;
        pending.merge(
            event.group(),
            new Pending(event.revision(), event.revision()),
            (earlier, later) -> new Pending(earlier.first(), later.last()));
      }
    }
    return hasNews;
  }

  /** Advances a cursor towards that of the plain watch, without passing a change or a move. */
  WatchCursor skip(WatchCursor own, WatchCursor plain) {
    if (!own.layout().isCurrent() || own.layout().epoch() != plain.layout().epoch()) {
      return own;
    }
    Positions idle = plain.at();
    for (int part = 0; part < idle.count(); part++) {
      Pending span = pending.get(idle.group(part));
      if (span != null && span.last() > own.at().at(part)) {
        idle = idle.with(part, span.first() - 1);
      }
    }
    return new WatchCursor(own.layout(), own.at().farthest(idle));
  }
}
