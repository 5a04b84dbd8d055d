package io.quorate.model.audit;

import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.watch.Positions;
import io.quorate.proto.op.Outcome;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state before a deletion. Its audit line names that state, so that a revert can return to it.
 *
 * @param receivedMs when its request arrived
 * @param revisions by group; empty if they are not known
 */
public record PriorState(long receivedMs, Map<String, Long> revisions) {
  /** The detail with the last millisecond before a line's first deletion. */
  private static final String STARTED_AT = "started_at";

  /** The detail with each group's revision before that deletion. */
  private static final String POSITION = "position";

  static final PriorState NONE = new PriorState(0, Map.of());

  /**
   * The state before a transaction. Its revision determines that only for a tenant in one group.
   */
  public static PriorState ofTransaction(
      long receivedMs, @Nullable TenantRoute tenant, Outcome.Committed committed) {
    List<TenantRoute.GroupShards> groups =
        tenant == null || committed.transactionId() != 0 ? List.of() : tenant.groups();
    return new PriorState(
        receivedMs,
        groups.size() == 1 ? Map.of(groups.get(0).groupId(), committed.revision() - 1) : Map.of());
  }

  /**
   * A state before both deletions, which may have run at the same time. If a move lies between
   * them, only its time is known.
   */
  public PriorState earliest(PriorState other) {
    Map<String, Long> lowest =
        new HashMap<>(revisions.keySet().equals(other.revisions.keySet()) ? revisions : Map.of());
    lowest.replaceAll(
        (group, revision) -> Math.min(revision, other.revisions.getOrDefault(group, revision)));
    return new PriorState(Math.min(receivedMs, other.receivedMs), lowest);
  }

  void addTo(AuditEvent.Builder event) {
    if (receivedMs != 0) {
      event
          .setTimeMs(timeMs())
          .addDetails(KeyEvents.detail(STARTED_AT, Instant.ofEpochMilli(timeMs())));
    }
    if (!revisions.isEmpty()) {
      event.addDetails(KeyEvents.detail(POSITION, Positions.of(revisions)));
    }
  }

  /** Reads what {@link #addTo} has written; empty for other lines. */
  public static Optional<PriorState> of(AuditRecord line) {
    return detail(line, STARTED_AT)
        .map(started ->
            new PriorState(
                Instant.parse(started).toEpochMilli() + 1,
                detail(line, POSITION).map(Positions::parse).orElse(Map.of())));
  }

  private static Optional<String> detail(AuditRecord line, String name) {
    return line.getDetailsList().stream()
        .filter(detail -> detail.getName().equals(name))
        .map(AuditRecord.Detail::getValue)
        .findFirst();
  }

  /** The last millisecond before the deletion. */
  public long timeMs() {
    return receivedMs - 1;
  }

  /**
   * This state as the {@code before} of a revert: its position if that is known, and otherwise its
   * time.
   */
  public String text() {
    return revisions.isEmpty()
        ? Instant.ofEpochMilli(timeMs()).toString()
        : Positions.of(revisions).text();
  }
}
