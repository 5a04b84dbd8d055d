package io.quorate.storage.node;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.RestoreCatalogRequest;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.backup.BackupReader;
import io.quorate.storage.backup.BackupStore;
import io.quorate.storage.group.Group;
import io.quorate.storage.rpc.CatalogService;
import io.quorate.storage.snapshot.BackgroundThrottle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * The first step of a restore, at the leader of {@code meta}: verifies the whole backup before any
 * of it is applied, and for a cluster restore adds its tenants and users to the catalog. Blocks.
 *
 * @param cancelled checked while files are read; true makes {@link #run} throw {@link
 *     java.util.concurrent.CancellationException}
 */
record RestoreStart(
    BackupStore store,
    CatalogService catalog,
    BackgroundThrottle throttle,
    BooleanSupplier cancelled) {
  private static final int BATCH_ROWS = 200;

  void run(Group meta, JobRecord job, CatalogView view, BackupStep.Builder result) {
    BackupWork work = BackupWorks.current(job);
    BackupInfo backup = store.verify(work.getBackupId(), throttle, cancelled);
    if (backup.group() != null && !work.getOverwrite()) {
      // Gateways reject this too, except those of earlier versions.
      throw QuorateException.invalid("a group's backup can only be restored in place");
    }
    if (work.getUntilMs() != 0) {
      result.putAllRevisions(store.revisionsAt(backup, work.getUntilMs(), cancelled));
      if (work.getOverwrite()) {
        new BackupReader(
                store,
                meta,
                work.toBuilder().putAllRevisions(result.getRevisionsMap()).build(),
                throttle,
                cancelled,
                new LongAdder(),
                0)
            .requireFewChanges(view);
      }
    }
    if (work.getTenant().getShards() > 0 || work.getOverwrite()) {
      return;
    }
    // A tenant that was made during the backup may lack keys, unless the archive adds them.
    Set<String> complete = recordsOf(backup);
    RestoreCatalogRequest.Builder batch = RestoreCatalogRequest.newBuilder();
    store.forEachCatalogRecord(
        work.getBackupId(),
        (name, record) -> {
          if (work.getUntilMs() != 0 || isAmong(complete, name)) {
            batch.addRows(
                ListCatalogResponse.Row.newBuilder()
                    .setName(name)
                    .setRecord(ByteString.copyFrom(record)));
          }
          if (batch.getRowsCount() >= BATCH_ROWS) {
            write(meta, job, batch);
          }
        });
    write(meta, job, batch);
  }

  /** Names or name prefixes of the records of the tenants that a backup holds completely. */
  private static Set<String> recordsOf(BackupInfo backup) {
    Set<String> records =
        new HashSet<>(ofTenant(Principal.SYSTEM_TENANT, Principal.SYSTEM_TENANT_ID));
    backup.tenants().forEach(one -> records.addAll(ofTenant(one.name(), one.tenantId())));
    return records;
  }

  private static List<String> ofTenant(String name, int tenantId) {
    List<String> records = new ArrayList<>(CatalogKeys.ofTenant(tenantId));
    records.add(CatalogKeys.tenant(name));
    return records;
  }

  /** Whether a record matches these names or prefixes, or belongs to no tenant. */
  private static boolean isAmong(Set<String> records, String name) {
    return records.contains(name)
        || records.contains(name.substring(0, name.lastIndexOf('/') + 1))
        || (!name.startsWith(CatalogKeys.TENANTS)
            && CatalogKeys.NUMBERED.stream().noneMatch(name::startsWith));
  }

  private void write(Group meta, JobRecord job, RestoreCatalogRequest.Builder batch) {
    CatalogChange.Builder change =
        CatalogChange.newBuilder().setRestoreCatalog(batch.setJobId(job.getJobId()));
    var unused = catalog.change(meta, change).toCompletableFuture().join();
    batch.clear();
  }
}
