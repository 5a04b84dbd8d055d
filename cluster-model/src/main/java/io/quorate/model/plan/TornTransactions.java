package io.quorate.model.plan;

import io.quorate.client.admin.RestoredShards;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.TenantDirectory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the tenants whose transactions over several groups can be torn when one group loses its
 * latest writes while the others keep their parts. It judges by the catalog alone, so it may name a
 * tenant that runs no such transactions, but it never misses one. Pure.
 *
 * @param hasLevel whether the cluster's format level allows such transactions
 */
public record TornTransactions(TenantDirectory tenants, boolean hasLevel) {
  /** Keeps a job's record and its audit line small. */
  static final int MAX_NAMED = 200;

  private static final String REMEDY =
      ". Unless a tenant runs no such transactions, restore it in place to a time before the loss: quorate restore in-place BACKUP TENANT --at TIME";

  public static TornTransactions of(CatalogView view) {
    return new TornTransactions(
        TenantDirectory.of(view), FormatLevel.TRANSACTIONS.isActiveIn(view));
  }

  /** The warning of a group's recovery; empty if no tenant is at risk. */
  public Optional<String> ofRecovery(GroupRecord group) {
    String groupId = group.getGroupId();
    if (groupId.equals(CatalogKeys.GROUP)) {
      // The other groups give up their transactions with a group that the catalog does not list.
      return names(tenant -> true)
          .map(names -> warning("if the catalog has lost a group, the recovery of meta", names));
    }
    // A recovered catalog may have lost any move, and the raise of the format level too.
    Predicate<TenantRecord> isAtRisk =
        group.getKnownEpoch() != 0 ? tenant -> true : tenant -> mayHaveSpanned(tenant, groupId);
    return names(isAtRisk).map(names -> warning("the recovery of " + groupId, names));
  }

  /** The warning after a rollback of all disks, which may have set the catalog back too. */
  public Optional<String> ofRollback() {
    return names(tenant -> true).map(names -> warning("the rollback of the disks", names));
  }

  /** The warning in the plan that restores the backup of one group. */
  public Optional<String> ofGroupRestore(String groupId, List<RestoredShards> restored) {
    Set<String> partial =
        restored.stream()
            .filter(tenant -> tenant.otherShards() != null)
            .map(RestoredShards::name)
            .collect(Collectors.toSet());
    return names(tenant -> hasLevel && partial.contains(tenant.getName()))
        .map(names ->
            "restoring only %s can tear transactions over several groups of %s. Unless a tenant runs no such transactions, restore it from a backup of the tenant or of the cluster"
                .formatted(groupId, names));
  }

  private static String warning(String cause, String names) {
    return cause + " may have torn transactions over several groups of " + names + REMEDY;
  }

  private boolean mayHaveSpanned(TenantRecord tenant, String groupId) {
    if (!hasLevel) {
      return false;
    }
    List<String> groups = tenants.groups(tenant.getTenantId());
    List<Handover> moves =
        tenants.routes(tenant.getTenantId()).stream()
            .flatMap(route -> route.getHandoversList().stream())
            .toList();
    if (moves.stream().anyMatch(move -> move.getSource().isEmpty())) {
      // Its earlier groups are not known.
      return true;
    }
    // A tenant that is now in one group has left another one that applied any such transaction.
    return (groups.size() > 1 || moves.stream().anyMatch(move -> move.getLastCommit() != 0))
        && Stream.concat(groups.stream(), moves.stream().map(Handover::getSource))
            .anyMatch(groupId::equals);
  }

  private Optional<String> names(Predicate<TenantRecord> isAtRisk) {
    List<String> names =
        tenants.view().getTenantsList().stream()
            .filter(tenant -> tenant.getShards() > 1 && isAtRisk.test(tenant))
            .map(TenantRecord::getName)
            .sorted()
            .toList();
    if (names.size() > MAX_NAMED) {
      return Optional.of(
          "%s tenants with more than one shard, among them %s"
              .formatted(names.size(), String.join(", ", names.subList(0, MAX_NAMED))));
    }
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of((names.size() == 1 ? "tenant " : "the tenants ") + String.join(", ", names));
  }
}
