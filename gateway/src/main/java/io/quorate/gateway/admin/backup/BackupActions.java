package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupFileRequests.AcceptBackup;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.AdoptBackupStore;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.CreateGroupBackup;
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.VerifyBackup;
import io.quorate.client.admin.BackupStoreInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.AdoptBackupStoreRequest;
import io.quorate.internal.v1.BackupInventoryChange;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.job.Job;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Actions on backups, which nodes keep in their backup store. */
public record BackupActions(
    CatalogSource catalogs, CatalogClient client, InstantSource clusterTime) {
  /** Limit for owners on the number of manual backups, and on each keep count of a schedule. */
  static final int MAX_OWNED = 30;

  private static final int MAX_KEEP = 1_000;

  public void mount(ActionRoutes routes) {
    routes.serve(CreateBackup.class, this::create);
    routes.serve(
        CreateGroupBackup.class,
        call ->
            backUp(
                call,
                options(call, call.request().priority(), call.request().keep())
                    .setGroup(call.request().group())));
    routes.serve(ListBackups.class, call -> list(call.caller()));
    routes.serve(GetBackup.class, call -> findSource(call, call.request().backup()));
    routes.serve(
        VerifyBackup.class,
        call ->
            find(call, call.request().backup())
                .compose(found -> client.backups(Methods.NODE_VERIFY_BACKUP, found.backupId()))
                .map(found -> found.get(0)));
    routes.serve(DeleteBackup.class, this::delete);
    routes.serve(AdoptBackupStore.class, this::adoptStore);
    routes.serve(AcceptBackup.class, this::accept);
  }

  /** The backups that the caller can restore, newest first. */
  Future<List<BackupInfo>> list(Principal caller) {
    if (caller.isStaff()) {
      return client.backups(Methods.NODE_LIST_BACKUPS, "", "");
    }
    return client
        .backups(Methods.NODE_LIST_BACKUPS, "", caller.tenant())
        .compose(own ->
            client
                .backups(Methods.NODE_LIST_BACKUPS, "", Principal.SYSTEM_TENANT)
                .map(ofCluster ->
                    Stream.concat(
                            own.stream().filter(backup -> isOf(caller, backup)),
                            ofCluster.stream().flatMap(backup -> partOf(caller, backup).stream()))
                        .sorted(
                            Comparator.comparing(
                                    (BackupInfo backup) -> Instant.parse(backup.createdAt()))
                                .reversed())
                        .toList()));
  }

  private Future<BackupInfo> delete(Call<DeleteBackup> call) {
    String backupId = call.request().backup();
    Future<?> mayDelete;
    if (!call.caller().has(Permission.BACKUP_MANAGE)) {
      mayDelete =
          find(call, backupId)
              .compose(found -> new OwnBackups(client).require(call.caller(), found));
    } else {
      // The owner of a damaged backup is unknown, so staff skip the lookup.
      mayDelete = call.caller().isStaff() ? Future.succeededFuture() : find(call, backupId);
    }
    return mayDelete
        .compose(may -> client.backups(Methods.NODE_DELETE_BACKUP, backupId))
        .map(found -> found.get(0));
  }

  private Future<BackupStoreInfo> adoptStore(Call<AdoptBackupStore> call) {
    return client
        .change(
            call.actor(),
            CatalogChange.newBuilder()
                .setAdoptBackupStore(AdoptBackupStoreRequest.getDefaultInstance()))
        .map(CatalogChanged::getBackupStore)
        .map(store -> new BackupStoreInfo(store.getStoreId(), store.getLocation()));
  }

  private Future<BackupInfo> accept(Call<AcceptBackup> call) {
    FormatLevel.FLEET.require(catalogs.current(), "accepting a backup");
    String backupId = call.request().backup();
    BackupInventoryChange.Builder accepted =
        BackupInventoryChange.newBuilder().setAcceptedBackupId(backupId);
    return client
        .change(call.actor(), CatalogChange.newBuilder().setBackupInventory(accepted))
        .compose(changed -> find(call, backupId));
  }

  /**
   * Whether the caller may see the backup. A deleted tenant's tokens have yet to expire, and must
   * not reach what may be the only copy of its keys.
   */
  private boolean isOf(Principal caller, BackupInfo backup) {
    return caller.isStaff()
        || (exists(caller)
            && BackupOwners.isOf(backup, clusterId(), caller.tenant(), caller.tenantId()));
  }

  private Optional<BackupInfo> partOf(Principal caller, BackupInfo backup) {
    return BackupOwners.partOf(backup, clusterId(), caller.tenant(), caller.tenantId())
        .filter(_ -> exists(caller));
  }

  private boolean exists(Principal caller) {
    return catalogs.tenant(caller.tenantId()).filter(own -> own.getRemoveAtMs() == 0).isPresent();
  }

  private String clusterId() {
    return catalogs.current().getCluster().getClusterId();
  }

  /** Looks up a backup to restore. Of the cluster's backup, an owner gets their tenant's part. */
  Future<BackupInfo> findSource(Call<?> call, String backupId) {
    return client
        .backups(Methods.NODE_LIST_BACKUPS, backupId)
        .map(found ->
            isOf(call.caller(), found.getFirst())
                ? found.getFirst()
                : partOf(call.caller(), found.getFirst())
                    .orElseThrow(() ->
                        ErrorCode.BACKUP_NOT_FOUND.error(
                            "there is no backup "
                                + backupId
                                + "; `quorate backup list` lists them")));
  }

  /** Looks up a whole backup. To an owner, another tenant's backup is reported as not found. */
  Future<BackupInfo> find(Call<?> call, String backupId) {
    return findSource(call, backupId)
        .map(found -> {
          if (!call.caller().isStaff() && found.parts().isEmpty()) {
            throw ErrorCode.PERMISSION_DENIED.error(
                "backup %s is of the whole cluster, so you can only restore your tenant from it"
                    .formatted(backupId));
          }
          return found;
        });
  }

  private Future<JobInfo> create(Call<CreateBackup> call) {
    TenantRecord tenant = catalogs.tenantOf(call.caller(), call.request().tenant());
    String group = call.request().group();
    CreateBackupRequest.Builder create =
        options(call, call.request().priority(), call.request().keep());
    if (group != null) {
      if (tenant.getShards() > 0) {
        throw QuorateException.invalid(
            "group", "invalid group: a group backup covers all tenants; set tenant to 'system'");
      }
      // An older node ignores the group field, and fails to find a tenant.
      return backUp(call, create.setGroup(group));
    }
    return requireBelowLimit(call.caller())
        .compose(isBelow -> backUp(call, create.setTenant(tenant.getName())));
  }

  private Future<JobInfo> backUp(Call<?> call, CreateBackupRequest.Builder create) {
    return begin(call, CatalogChange.newBuilder().setCreateBackup(create));
  }

  private CreateBackupRequest.Builder options(
      Call<?> call, @Nullable String priority, @Nullable Integer keep) {
    CreateBackupRequest.Builder create =
        CreateBackupRequest.newBuilder().setPriority(priority(call, priority));
    if (keep == null) {
      return create;
    }
    // The new backup needs room before an old one is deleted.
    int most = call.caller().isStaff() ? MAX_KEEP : MAX_OWNED - 1;
    if (keep < 1 || keep > most) {
      throw QuorateException.invalid("keep", "invalid keep: give a number from 1 to " + most);
    }
    // An older node would ignore the field.
    FormatLevel.OPERATIONS.require(catalogs.current(), "keeping the last backups");
    return create.setKeepOwn(keep);
  }

  /** Parses a requested priority. Owners can't choose high, which slows down other tenants. */
  static JobPriority priority(Call<?> call, @Nullable String name) {
    JobPriority priority = JobPriorities.parse(name);
    if (priority == JobPriority.JOB_PRIORITY_HIGH && !call.caller().isStaff()) {
      throw QuorateException.invalid(
          "priority", "invalid priority: only operators can choose high");
    }
    return priority;
  }

  /** Fails for an owner whose tenant has reached the limit on manual backups. */
  Future<?> requireBelowLimit(Principal caller) {
    if (caller.isStaff()) {
      return Future.succeededFuture();
    }
    return list(caller)
        .map(all -> {
          long own = all.stream().filter(backup -> !backup.scheduled()).count();
          if (own >= MAX_OWNED) {
            throw ErrorCode.CONFLICT.error(
                "backup limit reached: your tenant has %s manual backups; delete one first"
                    .formatted(own));
          }
          return own;
        });
  }

  Future<JobInfo> begin(Call<?> call, CatalogChange.Builder change) {
    return client.change(call.actor(), change).map(begun -> Job.of(begun.getJob()).info());
  }
}
