package io.quorate.gateway.audit;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.proto.audit.AuditLine;
import io.quorate.proto.audit.KeyEvents;
import io.quorate.proto.audit.PriorState;
import io.quorate.proto.catalog.RevertWorks;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the deletion that has a given time in the audit log, so that a revert to that time undoes
 * it.
 *
 * <p>The time alone would not do. Groups know their revisions only for every quarter of a second,
 * clocks differ, and a line gets a later time if another line was written during the deletion. One
 * per event loop.
 */
public record DeletionLookup(AuditReader reader) {
  private static final AuditFilter DELETIONS = new AuditFilter(Map.of("action", "kv.delete_*"));
  private static final int MAX_LINES = 100;

  /**
   * The start of a deletion.
   *
   * @param before the state before it, as a position if that is known, and otherwise as a time
   */
  public record DeletionStart(Instant time, String before) {}

  /** Finds the first deletion at a time whose keys may overlap those of a revert. */
  public Future<Optional<DeletionStart>> at(Instant time, RevertScope scope) {
    long fromMs = time.toEpochMilli();
    // The web UI shows whole seconds.
    long untilMs = fromMs + (time.getNano() == 0 ? 1_000 : 1);
    String keys = KeyEvents.prefix(RevertWorks.start(scope));
    return reader
        .range(scope.getTenantId(), 0, fromMs, untilMs)
        .compose(range -> reader.newestFirst(range, DELETIONS, MAX_LINES))
        .map(
            page ->
                page.lines().stream()
                    .map(AuditLine::read)
                    .filter(
                        line ->
                            !line.getTarget().startsWith(KeyEvents.prefix(new byte[0]))
                                || line.getTarget().startsWith(keys)
                                || keys.startsWith(line.getTarget()))
                    .flatMap(line -> start(line, time).stream())
                    .min(Comparator.comparing(DeletionStart::time)));
  }

  private static Optional<DeletionStart> start(AuditRecord line, Instant wanted) {
    return detail(line, PriorState.STARTED_AT)
        .map(
            started ->
                new DeletionStart(
                    Instant.parse(started), detail(line, PriorState.POSITION).orElse(started)))
        // A revert never returns to a later time than it was given.
        .filter(start -> !start.time().isAfter(wanted));
  }

  private static Optional<String> detail(AuditRecord line, String name) {
    return line.getDetailsList().stream()
        .filter(detail -> detail.getName().equals(name))
        .map(AuditRecord.Detail::getValue)
        .findFirst();
  }
}
