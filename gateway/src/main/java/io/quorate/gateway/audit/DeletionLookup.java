package io.quorate.gateway.audit;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.PriorState;
import io.quorate.model.job.RevertWorks;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the deletion that has a given time in the audit log, so that a revert to that time undoes
 * it.
 *
 * <p>The time alone would not do. Groups know their revisions only for every quarter of a second,
 * clocks differ, and a line gets a later time if another line was written during the deletion. One
 * per event loop.
 */
public record DeletionLookup(AuditReader reader) {
  private static final AuditFilter DELETIONS =
      new AuditFilter(Map.of("action", "kv.delete_*"), List.of());
  private static final int MAX_LINES = 100;

  /** Finds the state before the deletions at a time whose prefixes overlap the keys of a revert. */
  public Future<Optional<PriorState>> at(Instant time, RevertScope scope) {
    long ms = time.toEpochMilli();
    return reader
        .range(scope.getTenantId(), 0, ms, ms + 1)
        .compose(range -> reader.newestFirst(range, DELETIONS, MAX_LINES))
        .map(page -> before(page.lines().stream().map(AuditLine::read), scope));
  }

  static Optional<PriorState> before(Stream<AuditRecord> lines, RevertScope scope) {
    List<RevertScope> parts = RevertWorks.parts(scope);
    return lines
        .filter(line -> parts.stream().anyMatch(part -> overlaps(line, part)))
        .flatMap(line -> PriorState.of(line).stream())
        .reduce(PriorState::earliest);
  }

  private static boolean overlaps(AuditRecord line, RevertScope part) {
    String keys = KeyEvents.prefix(RevertWorks.start(part));
    return keys.startsWith(line.getTarget())
        || (!part.getOneKey() && line.getTarget().startsWith(keys));
  }
}
