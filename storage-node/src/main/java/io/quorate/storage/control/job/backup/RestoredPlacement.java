package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;

/**
 * Gives restored tenants their reserved groups back, and names the lost reservations in the job's
 * warning.
 */
final class RestoredPlacement {
  private RestoredPlacement() {}

  /**
   * A single tenant gets those of its groups that are empty, so a copy takes none from its source
   * or from others.
   */
  static void reserve(
      List<String> reserved,
      CreateTenantRequest.Builder tenant,
      JobRecord.Builder job,
      CatalogTransaction catalog) {
    if (reserved.isEmpty()) {
      return;
    }
    TenantDirectory placement = catalog.placement();
    List<String> empty =
        reserved.stream().filter(id -> !placement.shardsByGroup().containsKey(id)).toList();
    List<String> kept = available(empty, catalog.groupChoice(placement).shared());
    tenant.addAllAllowedGroups(kept);
    warn(reserved, kept, job);
  }

  /** The reservations that a restored cluster keeps: those of the groups that it has. */
  static List<String> keptReservations(
      List<String> reserved, JobRecord.Builder job, CatalogTransaction catalog) {
    List<String> kept = available(reserved, catalog.dataGroupIds());
    warn(reserved, kept, job);
    return kept;
  }

  /** One group always remains for the tenants without a reservation. */
  private static List<String> available(List<String> wanted, List<String> groups) {
    return groups.stream()
        .filter(wanted::contains)
        .skip(wanted.containsAll(groups) ? 1 : 0)
        .toList();
  }

  private static void warn(List<String> reserved, List<String> kept, JobRecord.Builder job) {
    List<String> lost = reserved.stream().filter(id -> !kept.contains(id)).toList();
    if (!lost.isEmpty()) {
      job.setWarning(
          (job.getWarning().isEmpty() ? "" : job.getWarning() + "; ")
              + "the reservation of %s is not restored, because other tenants need such a group or the cluster lacks it: to reserve another, run quorate tenant move, and then quorate tenant reserve-groups"
                  .formatted(String.join(", ", lost)));
    }
  }
}
