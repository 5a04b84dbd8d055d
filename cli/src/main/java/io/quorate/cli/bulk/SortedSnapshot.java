package io.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.StoredLease;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.etcd.EtcdSnapshotReader;
import io.quorate.proto.etcd.EtcdUpload;
import io.quorate.proto.etcd.InvalidSnapshotException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Limits;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts a snapshot of etcd to a {@link EtcdUpload}. It has the keys in memory, and their values
 * in a temporary file. Not thread-safe.
 */
public final class SortedSnapshot {
  /** A snapshot consists of whole pages, and a shorter checksum. */
  private static final int SMALLEST_PAGE_BYTES = 512;

  private static final Place DELETED = new Place(0, 0);

  private final ScratchFiles scratch;
  private final FileChannel entries;
  private final SortedMap<Long, Long> leases = new TreeMap<>();
  private final SortedMap<ByteString, Place> keys =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  private record Place(long offset, int length) {}

  private SortedSnapshot(ScratchFiles scratch) throws IOException {
    this.scratch = scratch;
    this.entries = scratch.create();
  }

  /** Whether a file is a snapshot of etcd. A pipe is not, since it can be read only once. */
  public static boolean isOne(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return EtcdSnapshotReader.isOne(in.readNBytes(InputFormat.HEAD_BYTES));
    }
  }

  /** Returns the file to upload, which exists as long as the temporary files. */
  public static InputStream convert(Path file, ScratchFiles scratch) throws IOException {
    try (FileChannel source = FileChannel.open(file)) {
      EtcdSnapshotReader snapshot = EtcdSnapshotReader.open(source);
      if (source.size() % SMALLEST_PAGE_BYTES == 0) {
        throw CliException.error(
            "the snapshot lacks its checksum, so it is truncated, or a copy of etcd's database; use a file of `etcdctl snapshot save`");
      }
      SortedSnapshot sorted = new SortedSnapshot(scratch);
      sorted.read(snapshot);
      return sorted.write(snapshot.revision());
    } catch (InvalidSnapshotException e) {
      throw CliException.error(String.valueOf(e.getMessage()));
    }
  }

  private void read(EtcdSnapshotReader snapshot) throws IOException {
    snapshot.forEachLease(this::add);
    snapshot.forEachVersion((version, isDeletion) -> {
      if (!keys.containsKey(version.getKey())) {
        keys.put(version.getKey(), isDeletion ? DELETED : save(version));
      }
    });
    keys.values().removeIf(DELETED::equals);
  }

  private void add(StoredLease lease) {
    long seconds = Math.clamp(lease.getTTL(), 1, Limits.MAX_TTL_MS / 1_000);
    if (leases.put(leaseId(lease.getID()), 1_000 * seconds) != null) {
      throw CliException.error(
          "two leases of the snapshot would get the id "
              + Long.toHexString(leaseId(lease.getID())));
    }
  }

  /** The id under which etcd's API finds a lease that a client has kept. */
  private static long leaseId(long ofEtcd) {
    return ofEtcd < 0 ? LeaseIds.anywhere(ofEtcd) : LeaseIds.ofEtcd(ofEtcd);
  }

  private Place save(KeyValue version) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    EtcdUpload.write(
        new Entry(
            version.getKey().toByteArray(),
            version.getValue().toByteArray(),
            version.getModRevision(),
            version.getCreateRevision(),
            version.getVersion(),
            new Entry.End(Entry.End.NEVER.expiresInMs(), leaseId(version.getLease()))),
        new DataOutputStream(bytes));
    Place place = new Place(entries.position(), bytes.size());
    scratch.append(entries, bytes.toByteArray(), bytes.size());
    return place;
  }

  private InputStream write(long revision) throws IOException {
    FileChannel file = scratch.create();
    MessageDigest digest = Sha256.digest();
    DataOutputStream out =
        new DataOutputStream(
            new BufferedOutputStream(
                new DigestOutputStream(Channels.newOutputStream(file), digest)));
    long body =
        EtcdUpload.HEAD_BYTES + (long) leases.size() * EtcdUpload.LEASE_BYTES + entries.size();
    out.write(BackupEnvelope.head(BackupEnvelope.HEAD_BYTES + body + BackupEnvelope.DIGEST_BYTES));
    new EtcdUpload(revision, leases.size(), keys.size()).write(out);
    for (Map.Entry<Long, Long> lease : leases.entrySet()) {
      out.writeLong(lease.getKey());
      out.writeLong(lease.getValue());
    }
    InputStream saved = Channels.newInputStream(entries);
    for (Place place : keys.values()) {
      entries.position(place.offset());
      out.write(saved.readNBytes(place.length()));
    }
    out.flush();
    scratch.append(file, digest.digest(), BackupEnvelope.DIGEST_BYTES);
    return Channels.newInputStream(file.position(0));
  }
}
