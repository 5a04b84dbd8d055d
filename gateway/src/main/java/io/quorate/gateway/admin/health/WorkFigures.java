package io.quorate.gateway.admin.health;

import io.quorate.client.admin.WorkShare;
import io.quorate.internal.v1.TenantWork;

/** Converts the work that a leader reports to the units of the admin API. */
public final class WorkFigures {
  private WorkFigures() {}

  public static WorkShare of(String groupId, String tenant, TenantWork work) {
    return new WorkShare(
        groupId,
        tenant,
        tenths(100 * work.getShare()),
        Math.round(work.getWorkPerSecond()),
        tenths(work.getOperationsPerSecond()),
        tenths(1e3 * work.getMeanWaitSeconds()));
  }

  private static double tenths(double value) {
    return Math.round(10 * value) / 10.0;
  }
}
