package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.StoredBackups.KeySink;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.queue.QueueName;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads what a backup holds without restoring it. Methods block. */
public record BackupContents(BackupStore store, BackupInfo backup) {

  /** Passes the name and bytes of each catalog record in a cluster backup to the sink. */
  public void forEachCatalogRecord(BiConsumer<String, byte[]> sink) {
    BackupCuts.catalogPart(backup).ifPresent(part -> store.run(() -> read(part, sink)));
  }

  private void read(BackupInfo.Part part, BiConsumer<String, byte[]> sink) throws IOException {
    try (SnapshotReader reader = store.open(backup.backupId(), part.file())) {
      for (Iterator<Row> rows = reader.rows(); rows.hasNext(); ) {
        Row row = rows.next();
        String name = new String(StoreKeys.keyOf(row.key()), StandardCharsets.UTF_8);
        sink.accept(name, row.versions().get(0).value());
      }
    }
  }

  /** Passes the rows of a tenant's leases, or for 0 of all tenants', to the sink. */
  public void forEachLeaseRow(int tenantId, Consumer<Row> sink) throws IOException {
    for (BackupInfo.Part part : BackupCuts.dataParts(backup)) {
      if (backup.format() > 1 && part.file().endsWith(LegacyParts.WITH_TENANTS)) {
        try (SnapshotReader reader = store.open(backup.backupId(), part.file())) {
          reader.rows(List.of(LeaseRow.rangeOf(tenantId))).forEachRemaining(sink);
        }
      }
    }
  }

  /** A tenant's leases, each with its whole TTL left. */
  List<LeaseState> leases(String tenant) {
    List<LeaseState> leases = new ArrayList<>();
    store.run(() ->
        forEachLeaseRow(
            BackupTenants.source(backup, tenant).tenantId(),
            row -> {
              LeaseRow lease = LeaseRow.read(row.key(), row.versions().getFirst().value());
              leases.add(new LeaseState(lease.leaseId(), lease.ttlMs(), lease.ttlMs()));
            }));
    return leases;
  }

  /** The earliest time at which one of the groups was copied. */
  public long earliestMs() {
    return store.access(() -> {
      long earliestMs = Long.MAX_VALUE;
      for (BackupInfo.Part part : backup.parts()) {
        earliestMs = Math.min(earliestMs, store.savedMs(backup, part));
      }
      return earliestMs;
    });
  }

  /** Writes a tenant's keys as lines for an import, and returns their number. */
  long extract(String tenant, OutputStream lines) {
    long[] keys = {0};
    forEachKey(
        tenant,
        entry -> {
          if (entry.end().leaseId() == 0 || !QueueName.isPlace(entry.key())) {
            Map<String, Object> record = new LinkedHashMap<>();
            record.put("key", entry.key());
            record.put("value", entry.value());
            if (entry.end().hasTtl()) {
              record.put("expires_in_ms", entry.end().expiresInMs());
              record.put(
                  "expires_at",
                  Timestamps.of(System.currentTimeMillis() + entry.end().expiresInMs()));
            }
            if (entry.end().leaseId() != 0) {
              record.put("lease", Long.toString(entry.end().leaseId()));
            }
            lines.write(ApiJson.MAPPER.writeValueAsBytes(record));
            lines.write('\n');
            keys[0]++;
          }
        });
    return keys[0];
  }

  /** Reads a tenant's keys that have not expired by now. */
  void forEachKey(String tenant, KeySink sink) {
    BackupInfo.Tenant source = BackupTenants.source(backup, tenant);
    long nowMs = System.currentTimeMillis();
    for (BackupInfo.Part part : BackupCuts.dataParts(backup)) {
      store.run(() -> read(part, source.tenantId(), nowMs, sink));
    }
  }

  private void read(BackupInfo.Part part, int tenantId, long nowMs, KeySink sink)
      throws IOException {
    try (SnapshotReader reader = store.open(backup.backupId(), part.file())) {
      KeyRange all = StoreKeys.keysOf(tenantId, 0, Shards.MAX_SHARDS - 1);
      Iterator<Row> rows = LegacyParts.rows(reader, backup, part, tenantId, List.of(all));
      while (rows.hasNext()) {
        Row row = rows.next();
        Version version = row.versions().get(0);
        if (version.expiresAtMs() == 0 || version.expiresAtMs() > nowMs) {
          sink.accept(version.entry(StoreKeys.keyOf(row.key()), nowMs));
        }
      }
    }
  }
}
