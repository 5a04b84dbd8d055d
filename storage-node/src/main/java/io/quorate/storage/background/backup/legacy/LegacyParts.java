package io.quorate.storage.background.backup.legacy;

import io.quorate.client.admin.BackupInfo;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/**
 * Presents a backup of any version in the current format. A manifest of format 1 has one tenant and
 * no id for it, and the keys of earlier parts begin with the shard. During a rolling upgrade, one
 * backup can have parts of both kinds, and a manifest in either format.
 */
public final class LegacyParts {
  /** The file name suffix of parts whose keys begin with the tenant id. */
  public static final String WITH_TENANTS = "-2.qsnap";

  private LegacyParts() {}

  public static List<BackupInfo.Tenant> tenants(BackupInfo backup) {
    return backup.format() == 1
        ? List.of(new BackupInfo.Tenant(backup.tenant(), 0, backup.shards()))
        : backup.tenants();
  }

  /**
   * Returns a part's rows under their store keys: at least those in some ranges.
   *
   * @param tenantId that keys of an earlier format get
   */
  public static Iterator<Row> rows(
      SnapshotReader file,
      BackupInfo backup,
      BackupInfo.Part part,
      int tenantId,
      List<KeyRange> ranges)
      throws IOException {
    boolean hasTenants = part.file().endsWith(WITH_TENANTS);
    if (backup.format() > 1 && hasTenants) {
      return file.rows(ranges);
    }
    int skipped = hasTenants ? Integer.BYTES : 0;
    Iterator<Row> rows = file.rows();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public Row next() {
        Row row = rows.next();
        int length = row.key().length - skipped;
        ByteBuffer key = ByteBuffer.allocate(Integer.BYTES + length).putInt(tenantId);
        return new Row(key.put(row.key(), skipped, length).array(), row.versions());
      }
    };
  }
}
