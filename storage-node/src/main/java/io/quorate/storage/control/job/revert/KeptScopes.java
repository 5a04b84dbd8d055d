package io.quorate.storage.control.job.revert;

import io.quorate.internal.v1.JobRecordOrBuilder;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.model.job.RevertWorks;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;
import java.util.Optional;

/**
 * The scopes of reverts that read kept versions. A gateway prefers the history, but can't know
 * whether the groups will get a hold on it. If one does not, all use the kept versions, so that no
 * transaction is read from two sources. Pure.
 */
final class KeptScopes {
  private KeptScopes() {}

  /** The gateway's catalog may lack a purge that its revisions already have. */
  static RevertScope withLosses(
      RevertScope scope, TenantRecord tenant, CatalogTransaction catalog) {
    List<Long> losses =
        VersionLosses.since(catalog.cluster(), tenant, scope.getKept().getBeforeMs());
    return scope.toBuilder()
        .setKept(scope.getKept().toBuilder().clearLosses().addAllLosses(losses))
        .build();
  }

  /** The scope with which a job repeats its first phase after a step; empty if it does not. */
  static Optional<RevertScope> fallbackAfter(
      RevertStep step, JobRecordOrBuilder job, CatalogTransaction catalog) {
    RevertScope scope = job.getRevert().getScope();
    // A recovered catalog may have forgotten that the job has written.
    boolean mayHaveWritten =
        step.getWriting() || catalog.cluster().getRecoveredAtMs() > job.getStartedAtMs();
    if (!step.getError().equals(ErrorCode.REVISION_COMPACTED.code())
        || mayHaveWritten
        || !scope.hasFallback()
        || scope.hasKept()
        || !FormatLevels.isActive(FormatLevel.OPERATIONS, catalog)) {
      return Optional.empty();
    }
    return catalog
        .findTenant(job.getActor().getTenant(), scope.getTenantId())
        .map(tenant -> fallenBack(scope, tenant, catalog))
        .filter(kept -> kept.getSkipUndecided() || RevertWorks.showsDeletions(kept));
  }

  static RevertScope fallenBack(
      RevertScope scope, TenantRecord tenant, CatalogTransaction catalog) {
    RevertScope.Builder kept =
        scope.toBuilder()
            .setKept(scope.getFallback())
            .setAsOfMs(scope.getFallback().getBeforeMs() - 1)
            .clearTarget()
            .putAllTarget(scope.getReplacedMap());
    return withLosses(kept.build(), tenant, catalog);
  }
}
