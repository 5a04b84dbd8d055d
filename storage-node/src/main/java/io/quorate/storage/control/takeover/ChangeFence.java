package io.quorate.storage.control.takeover;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.MachineRequest.Action;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.storage.control.catalog.CatalogService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Applies the {@link Fence} to the catalog's changes. A replaced cluster still does what an
 * administrator needs to sign in, to repair its groups, and to undo the takeover. Thread-safe.
 *
 * @param requireStopped fails if a cluster that has replaced this one may still run
 * @param isRetired whether a backup key can no longer stop the cluster
 */
record ChangeFence(
    Fence fence,
    Consumer<String> requireStopped,
    boolean isStoreReadOnly,
    Predicate<String> isRetired)
    implements CatalogService.Preparation {
  @Override
  public CompletionStage<CatalogChange> prepare(
      CatalogChange change, Function<CatalogChange, CompletionStage<CatalogChanged>> submit) {
    CatalogChange real = change.hasDryRun() ? change.getDryRun() : change;
    Outcome.Refused refusal = fence.refusal();
    if (real.getTakeover().hasReport()
        && isRetired.test(real.getTakeover().getReport().getKeyId())) {
      throw ErrorCode.BACKUP_KEY_UNKNOWN.error("the takeover is under a retired backup key");
    } else if (real.getTakeover().hasUndo()) {
      requireStopped.accept(real.getTakeover().getUndo());
    } else if (refusal != null && !isAllowed(real)) {
      throw Refusals.of(refusal);
    } else if (isStoreReadOnly && (real.hasCreateBackup() || real.hasRestoreInPlace())) {
      throw NodeTakeovers.readOnly();
    }
    return CompletableFuture.completedStage(change);
  }

  private static boolean isAllowed(CatalogChange change) {
    return switch (change.getChangeCase()) {
      case TAKEOVER, RECORD_EVENTS, CANCEL_JOB, CHANGE_MEMBERS, UPDATE_NODE -> true;
      case CREATE_BACKUP, TEST_BACKUP, RESTORE_BACKUP, PURGE_TENANT -> false;
      case IDENTITY ->
          switch (change.getIdentity().getChangeCase()) {
            case START_SESSION,
                RENEW_SESSION,
                END_SESSIONS,
                SHARE_SESSION,
                EXTEND_SESSION,
                SWITCH_SESSION,
                USE_API_KEY,
                RESET_ADMIN ->
                true;
            default -> false;
          };
      default ->
          change.getActor().equals(CatalogService.CLUSTER_ACTOR) || keepsCertificates(change);
    };
  }

  private static boolean keepsCertificates(CatalogChange change) {
    Action action = change.getMachine().getRequest().getAction();
    return change.getMachine().hasRequest() && (action == Action.RENEW || action == Action.STATUS);
  }
}
