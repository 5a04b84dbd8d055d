package io.quorate.storage.service.status;

import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.data.apply.state.OpenTransactions.Intent;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.finding.Findings;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reports intents that are older than any transaction should be. Only their home group can end
 * them, so the finding names it.
 */
final class StuckLocks {
  static final long STUCK_MS = 10_000;

  /** A home group without a quorum can hold locks of all tenants. */
  private static final int MAX_FINDINGS = 10;

  private StuckLocks() {}

  /**
   * One finding for each tenant and home group; only the leader reports them.
   *
   * @param nowMs the group's time
   */
  static List<Finding> of(Group group, long nowMs, TenantDirectory tenants) {
    if (!group.replica().isLeader()) {
      return List.of();
    }

    return group.machine().transactions().intents().entrySet().stream()
        .flatMap(ofTenant ->
            stuckHomes(ofTenant.getValue(), group.groupId(), nowMs)
                .map(home -> finding(name(ofTenant.getKey(), tenants), group.groupId(), home)))
        .limit(MAX_FINDINGS)
        .toList();
  }

  /** A stage holds up its tenant's commits, even if it has no key in its home group. */
  static Stream<String> stuckHomes(List<Intent> intents, String groupId, long nowMs) {
    return intents.stream()
        .filter(intent -> intent.hasLocks() || intent.home().equals(groupId))
        .filter(intent -> nowMs - intent.stampMs() > STUCK_MS)
        .map(Intent::home)
        .distinct();
  }

  static String name(int tenantId, TenantDirectory tenants) {
    return tenants.find(tenantId).map(TenantRecord::getName).orElse("#" + tenantId);
  }

  private static Finding finding(String tenant, String groupId, String home) {
    return Findings.warning(
        "locks_stuck",
        "tenant %s in %s has been blocked for more than %s by transactions that its home group %s has not finished"
            .formatted(tenant, groupId, TimeSpan.words(STUCK_MS), home),
        "Give %s a leader that can reach the leaders of the tenant's other groups, or recover the group that has lost its quorum. The locks then end by themselves; no command breaks them."
            .formatted(home));
  }
}
