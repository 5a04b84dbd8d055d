package io.quorate.storage.service.status;

import io.quorate.internal.v1.Finding;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.finding.Findings;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reports, at a group's leader, that the group has dropped a part of a committed transaction. */
final class DroppedPartFinding {
  /** The group can't tell when the tenant has been repaired, so the finding expires. */
  static final long REPORTED_MS = TimeUnit.HOURS.toMillis(1);

  private DroppedPartFinding() {}

  /**
   * The finding for the last such part.
   *
   * @param nowMs the group's time
   */
  static Optional<Finding> of(Group group, long nowMs, TenantDirectory tenants) {
    return group
        .machine()
        .droppedParts()
        .last()
        .filter(part -> group.replica().isLeader() && nowMs - part.stampMs() < REPORTED_MS)
        .map(part ->
            Findings.warning(
                "transaction_torn",
                "%s has dropped its part of the committed transaction %s of tenant %s, because %s"
                    .formatted(
                        group.groupId(),
                        part.number(),
                        StuckLocks.name(part.tenantId(), tenants),
                        part.reason()),
                "The node's log lists all dropped parts. Repair the tenant's data, or restore it to an earlier time. If there was no recovery, report this as a bug."));
  }
}
