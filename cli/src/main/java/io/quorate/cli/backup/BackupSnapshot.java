package io.quorate.cli.backup;

import io.quorate.cli.Shell;
import io.quorate.cli.bulk.ScratchFiles;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.StoredBackups;
import io.quorate.proto.etcd.EntrySpool;
import io.quorate.proto.etcd.EtcdSnapshotWriter;
import io.quorate.proto.etcd.SnapshotPlan;
import io.quorate.proto.op.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;

/** Writes a backup's tenant as a snapshot of etcd. It sorts the keys in a temporary file. */
record BackupSnapshot(StoredBackups stored, String backupId, String tenant, Shell shell) {
  /**
   * For an old backup, which has no leases. This lets a holder that is still alive renew its lease.
   */
  static final int LEASE_SECONDS = 60;

  /** Writes the file, and returns its number of keys. */
  long writeTo(OutputStream out) throws IOException {
    try (ScratchFiles scratch = new ScratchFiles(shell)) {
      SnapshotPlan plan = new SnapshotPlan(LEASE_SECONDS);
      stored.leases(backupId, tenant).forEach(plan::add);
      EntrySpool spool = scratch.spool(Entry::modRevision);
      stored.forEachKey(
          backupId,
          tenant,
          entry -> {
            plan.add(entry);
            scratch.add(spool, entry);
          });
      BackupInfo backup = stored.read(backupId);
      EtcdSnapshotWriter writer =
          new EtcdSnapshotWriter(
              plan,
              backup.parts().stream().mapToLong(BackupInfo.Part::revision).max().orElse(0),
              Math.max(
                  System.currentTimeMillis(), Instant.parse(backup.createdAt()).toEpochMilli()),
              pages -> write(out, pages));
      spool.forEach(writer::add);
      boolean hasMore = true;
      while (hasMore) {
        hasMore = writer.finishStep();
      }
      return plan.keys();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void write(OutputStream out, byte[] pages) {
    try {
      out.write(pages);
    } catch (IOException e) {
      throw new UncheckedIOException("the snapshot can't be written: " + e.getMessage(), e);
    }
  }
}
