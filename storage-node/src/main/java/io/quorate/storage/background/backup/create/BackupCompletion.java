package io.quorate.storage.background.backup.create;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupFilesRequest;
import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.ShardScopes;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.proto.error.QuorateException;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.group.Group;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The last step of a backup, at the leader of {@code meta}. It writes the manifest only after each
 * part was found in the store by a node other than its writer, since a node can't tell whether its
 * own store is the one that the others see. Blocks.
 *
 * @param copyBeganAtMs when this copy of the cluster began; earlier backups are another copy's
 */
public record BackupCompletion(BackupWriter writer, Witness witness, long copyBeganAtMs) {

  /** Looks for files from another node. */
  public interface Witness {
    /**
     * Returns when another node has found the files, or at once if no other node can look.
     *
     * @throws QuorateException why no node found them
     */
    void requireFound(BackupFilesRequest files, CatalogView catalog);
  }

  /**
   * Completes a backup whose groups have written their parts, and cleans up the store.
   *
   * @param catalogs supplies the current catalog: schedules and jobs change while this runs
   * @return the members of the step's result that report the clean-up
   */
  public BackupStep complete(JobRecord job, Group meta, Supplier<CatalogView> catalogs) {
    BackupStore.throwIfCancelled(writer.cancelled());
    CatalogView catalog = catalogs.get();
    BackupWork work = job.getBackup();
    List<BackupPart> parts = new ArrayList<>(work.getPartsList());
    if (BackupWorkKind.of(work) == BackupWorkKind.CLUSTER_BACKUP) {
      parts.add(writer.write(work, meta, catalog));
    }
    BackupStore store = writer.store().pinned();
    requireFound(store, work.getBackupId(), parts, catalog);
    Map<String, byte[]> sums = new HashMap<>();
    parts.forEach(part -> sums.put(part.getFile(), part.getSha256().toByteArray()));
    store.complete(manifest(job, parts, catalog, meta.clock().wallMs()), sums);
    writer.store().requireIdentity();
    return new BackupCleanup(store, new BackupRecords(meta), catalogs, copyBeganAtMs)
        .after(job, writer.throttle(), writer.cancelled());
  }

  private void requireFound(
      BackupStore store, String backupId, List<BackupPart> parts, CatalogView catalog) {
    BackupFilesRequest.Builder own = BackupFilesRequest.newBuilder().setBackupId(backupId);
    Map<String, Long> sizes = new TreeMap<>();
    for (BackupPart part : parts) {
      sizes.put(part.getFile(), part.getSizeBytes());
      if (part.getNodeId().equals(writer.nodeId())) {
        own.putSizes(part.getFile(), part.getSizeBytes());
      }
    }
    // A part's name has its writer, so a failure names both nodes.
    store.requireFiles(backupId, sizes);
    if (own.getSizesCount() > 0) {
      witness.requireFound(own.build(), catalog);
    }
  }

  private static BackupInfo manifest(
      JobRecord job, List<BackupPart> parts, CatalogView catalog, long nowMs) {
    BackupWork work = job.getBackup();
    TenantRecord tenant = work.getTenant();
    // A tenant created after the backup began may be incomplete. One that is dated in the future
    // was created before the clock went back.
    Stream<TenantRecord> tenants =
        tenant.getShards() > 0
            ? Stream.of(tenant)
            : catalog.getTenantsList().stream()
                .filter(one -> one.getShards() > 0)
                .filter(one ->
                    one.getCreatedAtMs()
                            <= (work.hasCut() ? work.getCut().getAtMs() : job.getStartedAtMs())
                        || one.getCreatedAtMs() > nowMs + ClusterTime.MAX_SKEW_MS);
    Map<Integer, List<String>> groups =
        catalog.getRoutesList().stream()
            .collect(
                Collectors.groupingBy(
                    ShardRangeRecord::getTenantId,
                    Collectors.mapping(ShardRangeRecord::getGroupId, Collectors.toList())));
    Map<Integer, String> savedShards = new HashMap<>();
    if (!work.getGroup().isEmpty()) {
      ShardScopes.byTenant(ShardScopes.narrow(catalog, work).getRoutesList())
          .forEach((tenantId, shards) -> savedShards.put(tenantId, LostShards.text(shards)));
      tenants = tenants.filter(one -> savedShards.containsKey(one.getTenantId()));
    }
    return new BackupInfo(
        BackupInfo.FORMAT,
        work.getBackupId(),
        catalog.getCluster().getClusterId(),
        tenant.getName(),
        tenant.getShards(),
        Instant.ofEpochMilli(job.getStartedAtMs()).toString(),
        work.getPartsList().stream().mapToLong(BackupPart::getKeys).sum(),
        parts.stream().mapToLong(BackupPart::getSizeBytes).sum(),
        work.getKeep() > 0 || work.getIsFirst(),
        parts.stream().map(BackupCompletion::info).toList(),
        tenants
            .map(one ->
                new BackupInfo.Tenant(
                    one.getName(),
                    one.getTenantId(),
                    one.getShards(),
                    groups.getOrDefault(one.getTenantId(), List.of()).stream().distinct().toList(),
                    LostShards.isDamaged(one) ? LostShards.text(one) : null,
                    VersionRuleRecords.infos(one),
                    one.getAllowedGroupsList(),
                    savedShards.get(one.getTenantId())))
            .toList(),
        work.getGroup().isEmpty() ? null : work.getGroup(),
        work.hasCut() ? Instant.ofEpochMilli(work.getCut().getAtMs()).toString() : null,
        BackupCuts.history(work.getCut()));
  }

  private static BackupInfo.Part info(BackupPart part) {
    return new BackupInfo.Part(
        part.getFile(),
        part.getGroupId(),
        part.getFirstShard(),
        part.getLastShard(),
        part.getRevision(),
        part.getKeys(),
        part.getSizeBytes());
  }
}
