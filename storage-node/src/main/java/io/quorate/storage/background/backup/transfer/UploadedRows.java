package io.quorate.storage.background.backup.transfer;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Limits;
import io.quorate.storage.background.backup.check.BackupCheck;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotReader;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the check of an upload adds to {@link BackupCheck}: the sender's quota, and the rules that
 * only a forged file breaks. A restore copies rows into groups that other tenants share, so they
 * must be rows that the tenant could have written. For one check; not thread-safe.
 */
final class UploadedRows implements BackupCheck.Inspector {
  private static final long MAX_SKEW_MS = Duration.ofDays(1).toMillis();
  private static final long MAX_SEQUENCE = 1L << 53;

  /** Groups store authors outside of quotas, so those of an upload count beyond this size. */
  private static final long FREE_AUTHOR_BYTES = 1 << 20;

  /** A tenant's name, a slash and a user's name. */
  private static final int MAX_USER_LENGTH = 64 + 1 + Limits.MAX_USERNAME_LENGTH;

  private static final int MAX_API_KEY_ID_LENGTH = 64;

  /** A restore has all leases in memory, so further parts allow no further ones. */
  private static final int MAX_LEASE_PARTS = 8;

  private final BackupInfo backup;
  private final StorageQuota quota;
  private final boolean isAuthentic;
  private final long nowMs;
  private final Map<Integer, String> fileByShard = new HashMap<>();

  /** The authors within {@link #FREE_AUTHOR_BYTES}. */
  private final Set<Author> freeAuthors = new HashSet<>();

  private long freeAuthorBytes;
  private long bytes;
  private long keys;
  private long leases;
  private @Nullable KeptRow lastKept;
  private int keptOfKey;

  /**
   * @param quota empty for staff
   */
  UploadedRows(BackupInfo backup, StorageQuota quota, boolean isAuthentic, long nowMs) {
    this.backup = backup;
    this.quota = quota;
    this.isAuthentic = isAuthentic;
    this.nowMs = nowMs;
  }

  @Override
  public void opened(SnapshotReader file) {
    lastKept = null;
    if (!isAuthentic) {
      file.distrust();
    }
  }

  @Override
  public void row(BackupInfo.Part part, Row row) {
    if (LeaseRow.isRow(row.key())
        && backup.shards() > 0
        && ++leases > (long) Limits.MAX_LEASES * Math.min(backup.parts().size(), MAX_LEASE_PARTS)) {
      throw invalid(part, "too many leases");
    } else if (StoreKeys.isOwn(row.key())) {
      return;
    }
    byte[] name = StoreKeys.keyOf(row.key());
    Version version = row.versions().get(0);
    boolean isKept = StoreKeys.isKept(row.key());
    if (name.length == 0 || (isKept && !isNextKept(name))) {
      throw invalid(part, "an invalid key");
    }
    if (version.expiresAtMs() > nowMs + Limits.MAX_TTL_MS + MAX_SKEW_MS
        || version.stamp().timeMs() < 0
        || version.stamp().timeMs() > nowMs + Limits.MAX_TTL_MS) {
      throw invalid(part, "a time too far in the future");
    }
    Author author = version.stamp().author();
    if (author != null && !isAuthentic && isTooLong(author)) {
      throw invalid(part, "an author whose name is too long");
    }
    if (backup.shards() > 0) {
      int shard = StoreKeys.routedShard(StoreKeys.shardOf(row.key()));
      if (!fileByShard.computeIfAbsent(shard, first -> part.file()).equals(part.file())) {
        throw invalid(part, "a shard of another part");
      }
    }
    keys += isKept ? 0 : 1;
    bytes += name.length + version.value().length + authorBytes(author);
    requireQuota();
  }

  /** Whether a kept version has a well-formed name, and is older than the last one of its key. */
  private boolean isNextKept(byte[] name) {
    KeptRow kept = KeptRow.read(name);
    KeptRow newer = lastKept;
    // Tenants of a cluster's backup can have the same key, and have only admins as senders.
    boolean isSameKey =
        newer != null && backup.shards() > 0 && Arrays.equals(newer.key(), kept.key());
    keptOfKey = isSameKey ? keptOfKey + 1 : 1;
    lastKept = kept;
    return Arrays.equals(kept.name(), name)
        && kept.key().length > 0
        && name.length <= Limits.MAX_KEPT_KEY_BYTES
        && kept.sequence() >= 0
        && kept.sequence() < MAX_SEQUENCE
        && keptOfKey <= KeptRow.MAX_ROWS
        && (newer == null || !isSameKey || kept.sequence() < newer.sequence());
  }

  private static boolean isTooLong(Author author) {
    return author.user().length() > MAX_USER_LENGTH
        || author.apiKeyId().length() > MAX_API_KEY_ID_LENGTH;
  }

  private int authorBytes(@Nullable Author author) {
    if (author == null || isAuthentic || freeAuthors.contains(author)) {
      return 0;
    }
    if (freeAuthorBytes >= FREE_AUTHOR_BYTES) {
      return author.bytes();
    }
    freeAuthors.add(author);
    freeAuthorBytes += author.bytes();
    return 0;
  }

  private void requireQuota() {
    if (quota.getMaxBytes() > 0 && bytes > quota.getMaxBytes()) {
      throw ErrorCode.STORAGE_QUOTA_EXCEEDED.error(
          "the backup has more than your tenant's quota of %s bytes: ask an operator to raise it"
              .formatted(quota.getMaxBytes()));
    }
    if (quota.getMaxKeys() > 0 && keys > quota.getMaxKeys()) {
      throw ErrorCode.KEY_QUOTA_EXCEEDED.error(
          "the backup has more than your tenant's quota of %s keys: ask an operator to raise it"
              .formatted(quota.getMaxKeys()));
    }
  }

  private static QuorateException invalid(BackupInfo.Part part, String what) {
    return ErrorCode.BACKUP_DAMAGED.error(
        "the backup file can't be used: %s has %s".formatted(part.file(), what));
  }
}
