package io.quorate.storage.control.admin;

import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.RecordEventsRequest;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.QuorateException;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.control.admin.access.ConditionalRights;
import io.quorate.storage.control.admin.access.DisplayNames;
import io.quorate.storage.control.admin.access.IdentityChanges;
import io.quorate.storage.control.admin.access.Issuers;
import io.quorate.storage.control.admin.access.RoleChanges;
import io.quorate.storage.control.admin.access.SharedCaChanges;
import io.quorate.storage.control.admin.access.SigningKeyRotation;
import io.quorate.storage.control.admin.machine.MachineChanges;
import io.quorate.storage.control.admin.machine.MachineRemoval;
import io.quorate.storage.control.admin.tenant.BackupSchedules;
import io.quorate.storage.control.admin.tenant.TenantCreation;
import io.quorate.storage.control.admin.tenant.TenantLifecycle;
import io.quorate.storage.control.admin.tenant.TenantPurge;
import io.quorate.storage.control.admin.tenant.TenantUpdate;
import io.quorate.storage.control.admin.tenant.VersionRuleChanges;
import io.quorate.storage.control.admin.topology.AutopilotRules;
import io.quorate.storage.control.admin.topology.GroupCreation;
import io.quorate.storage.control.admin.topology.LeaderZoneChange;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.topology.TakeoverChanges;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.AuditRetention;
import io.quorate.storage.control.admin.transaction.CatalogReader;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.admin.transaction.TenantLimits;
import io.quorate.storage.control.job.Jobs;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import java.util.Optional;

/**
 * Turns a requested change into a transaction on the catalog. A rejected change writes only its
 * audit line. The gateway has authorized the caller. Pure, except for random tokens and nonces.
 *
 * @param historyMs how long the cluster keeps history
 * @param masterKeys the keys that encrypt secrets in the catalog
 * @param ownerRestores how many restored tenants a tenant's owners may have at a time
 */
public record Administration(long historyMs, MasterKeySource masterKeys, int ownerRestores) {

  /**
   * The transaction to write, and the response to send once it is committed.
   *
   * @param refusal why the change is rejected; then only the audit log is written
   */
  public record Decision(
      CatalogUpdate transaction, CatalogChanged answer, Optional<QuorateException> refusal) {}

  /** Plans a change at a time that is not in doubt. */
  public Decision decide(CatalogReader reader, CatalogChange change, long nowMs) {
    return decide(reader, change, ClusterTime.exactly(nowMs));
  }

  /** Plans a change against the given state of the catalog. */
  public Decision decide(CatalogReader reader, CatalogChange change, ClusterTime time) {
    if (change.hasRecordEvents()) {
      return recorded(reader, change.getRecordEvents(), time);
    }
    if (change.hasDryRun()) {
      Decision planned = decide(reader, change.getDryRun(), time);
      return new Decision(
          new CatalogTransaction(reader, time).toCommand(), planned.answer(), planned.refusal());
    }
    CatalogTransaction catalog = new CatalogTransaction(reader, time);
    AuditRecord.Builder audit =
        catalog.audit().setActor(DisplayNames.named(change.getActor(), reader));
    try {
      CatalogChanged answer =
          ConditionalRights.apply(change, catalog, () -> apply(change, catalog));
      AuditLog.append(catalog, audit.getResult().isEmpty() ? audit.setResult("ok") : audit);
      catalog.laterLines().forEach(line -> AuditLog.append(catalog, line.toBuilder()));
      return new Decision(catalog.toCommand(), answer, Optional.empty());
    } catch (QuorateException refused) {
      CatalogTransaction nothing = new CatalogTransaction(reader, time);
      AuditLog.append(nothing, audit.setResult(refused.code().code()));
      return new Decision(
          nothing.toCommand(), CatalogChanged.getDefaultInstance(), Optional.of(refused));
    }
  }

  /** Writes only audit lines, for actions that were or will be performed elsewhere. */
  private static Decision recorded(
      CatalogReader reader, RecordEventsRequest events, ClusterTime time) {
    long nowMs = time.nowMs();
    CatalogTransaction catalog = new CatalogTransaction(reader, time);
    for (AuditEvent event : events.getEventsList()) {
      DisplayNames.learn(event, catalog);
      AuditLog.append(
          catalog,
          AuditRecord.newBuilder()
              .setTimeMs(event.getTimeMs() == 0 ? nowMs : Math.min(event.getTimeMs(), nowMs))
              .setActor(DisplayNames.named(event.getActor(), reader))
              .setAction(event.getAction())
              .setTarget(event.getTarget())
              .setTenant(event.getTenant())
              .setResult(event.getResult())
              .addAllDetails(event.getDetailsList()));
    }
    return new Decision(catalog.toCommand(), CatalogChanged.getDefaultInstance(), Optional.empty());
  }

  /** Each change first describes itself in the audit record, then is applied or throws. */
  private CatalogChanged apply(CatalogChange change, CatalogTransaction catalog) {
    CatalogChanged.Builder answer = CatalogChanged.newBuilder();
    switch (change.getChangeCase()) {
      case UPDATE_TENANT ->
          answer.setTenant(TenantUpdate.apply(change.getUpdateTenant(), catalog, historyMs));
      case CREATE_TENANT ->
          answer.setTenant(TenantCreation.apply(change.getCreateTenant(), catalog, historyMs));
      case SUSPEND_TENANT ->
          answer.setTenant(TenantLifecycle.suspend(change.getSuspendTenant(), catalog));
      case DELETE_TENANT ->
          answer.setTenant(TenantLifecycle.delete(change.getDeleteTenant(), catalog));
      case UNDELETE_TENANT ->
          answer.setTenant(TenantLifecycle.undelete(change.getUndeleteTenant(), catalog));
      case PURGE_TENANT -> answer.setTenant(TenantPurge.apply(change.getPurgeTenant(), catalog));
      case UPDATE_AUDIT -> answer.setAudit(AuditRetention.apply(change.getUpdateAudit(), catalog));
      case PUT_ISSUER -> answer.setIssuer(Issuers.put(change, catalog));
      case UPDATE_ISSUER -> answer.setIssuer(Issuers.update(change, catalog));
      case DELETE_ISSUER -> answer.setIssuer(Issuers.delete(change, catalog));
      case ROTATE_SIGNING_KEY ->
          answer.setSigningKey(
              SigningKeyRotation.apply(
                  change.getRotateSigningKey(), catalog, masterKeys.require()));
      case SHARED_CA -> answer.setTenant(SharedCaChanges.apply(change.getSharedCa(), catalog));
      case PUT_ROLE -> answer.setRole(RoleChanges.put(change.getPutRole(), catalog));
      case DELETE_ROLE -> answer.setRole(RoleChanges.delete(change.getDeleteRole(), catalog));
      case CHANGE_VERSION_RULE ->
          answer.setTenant(VersionRuleChanges.apply(change.getChangeVersionRule(), catalog));
      case RECORD_PURGE ->
          answer.setTenant(VersionRuleChanges.recordPurge(change.getRecordPurge(), catalog));
      case CREATE_GROUP -> answer.setGroup(GroupCreation.apply(change.getCreateGroup(), catalog));
      case SCHEDULE_BACKUPS -> BackupSchedules.schedule(change, answer, catalog);
      case CREATE_JOIN_TOKEN ->
          answer.setJoinToken(NodeChanges.token(change.getCreateJoinToken(), catalog));
      case MACHINE -> answer.setMachine(MachineChanges.apply(change.getMachine(), catalog));
      case JOIN -> answer.setNode(NodeChanges.join(change.getJoin(), catalog));
      case UPDATE_NODE -> answer.setNode(NodeChanges.update(change.getUpdateNode(), catalog));
      case REMOVE_NODE ->
          answer.setNode(
              new MachineRemoval(catalog).removeNode(change.getRemoveNode().getNodeId()));
      case RAISE_FORMAT_LEVEL ->
          FormatLevels.raise(change.getRaiseFormatLevel().getLevel(), catalog);
      case APPLY_TENANT -> answer.setApplied(new TenantReconciliation(change, catalog, this).run());
      case ACCEPT_LOSS ->
          answer.setTenant(TenantLifecycle.acceptLoss(change.getAcceptLoss(), catalog));
      case RESERVE_GROUPS ->
          answer.setTenant(TenantLifecycle.reserveGroups(change.getReserveGroups(), catalog));
      case SHARE_GROUPS ->
          answer.setTenant(TenantLifecycle.shareGroups(change.getShareGroups(), catalog));
      case TAKEOVER -> TakeoverChanges.apply(change.getTakeover(), catalog);
      case SET_AUTOPILOT -> AutopilotRules.set(change.getSetAutopilot(), catalog);
      case SET_BALANCING -> AutopilotRules.setBalancing(change.getSetBalancing(), catalog);
      case SET_LEADER_ZONES ->
          LeaderZoneChange.set(change.getSetLeaderZones().getZonesList(), catalog);
      case SAVE_AUTOPILOT -> AutopilotRules.save(change.getSaveAutopilot(), catalog);
      case IDENTITY -> IdentityChanges.apply(change.getIdentity(), catalog, answer);
      default -> Jobs.apply(change, answer, catalog, new TenantLimits(historyMs, ownerRestores));
    }
    return answer.build();
  }
}
