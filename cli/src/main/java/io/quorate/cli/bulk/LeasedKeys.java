package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.cli.CliException;
import io.quorate.client.Batch;
import io.quorate.client.Kv;
import io.quorate.client.LeaseInfo;
import io.quorate.client.Leases;
import io.quorate.client.PutOptions;
import io.quorate.etcd.v3.StoredLease;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.etcd.EntrySpool;
import io.quorate.proto.etcd.SnapshotLeases;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Limits;
import io.quorate.proto.queue.QueueName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The leases of an etcd snapshot and their keys, which an import writes after all other keys. The
 * keys are written in the order of their creation, so that a lock keeps its holder and its queue.
 * Writing them again is harmless, so an import that resumes needs no position. Not thread-safe.
 */
final class LeasedKeys {
  private final ScratchFiles scratch;
  private final byte[] prefix;
  private final EntrySpool keys;

  /** The remaining seconds of each lease, by its id in the tenant. */
  private final Map<Long, Long> seconds = new HashMap<>();

  /** The ids that unrelated leases of the tenant have. */
  private final Set<Long> taken = new HashSet<>();

  /** The id that each granted lease has got. */
  private final Map<Long, Long> granted = new HashMap<>();

  private Batch batch = new Batch();
  private long expired;

  LeasedKeys(ScratchFiles scratch, byte[] prefix) throws IOException {
    this.scratch = scratch;
    this.prefix = prefix;
    this.keys = scratch.spool(Entry::createRevision);
  }

  /** A lease keeps its id if a user could choose it. Otherwise it loses its two highest bits. */
  void add(StoredLease lease) {
    long remaining = lease.getRemainingTTL() > 0 ? lease.getRemainingTTL() : lease.getTTL();
    long bounded = Math.max(1, Math.min(remaining, Limits.MAX_TTL_MS / 1_000));
    if (seconds.put(LeaseIds.anywhere(lease.getID()), bounded) != null) {
      throw CliException.error(
          "two leases of the snapshot would get the id %s; revoke one, or omit --keep-leases"
              .formatted(Long.toHexString(LeaseIds.anywhere(lease.getID()))));
    }
    if (seconds.size() > Limits.MAX_LEASES) {
      throw CliException.error(
          "the snapshot has more than the %s leases that a tenant can have; omit --keep-leases"
              .formatted(Limits.MAX_LEASES));
    }
  }

  /** Adds a key after all leases, unless it has no lease or belongs to a lock of Quorate's API. */
  boolean add(ForeignRecord record, long createRevision) {
    long leaseId = LeaseIds.anywhere(record.leaseId());
    if (record.leaseId() == 0 || !seconds.containsKey(leaseId) || QueueName.isPlace(record.key())) {
      return false;
    }
    byte[] key =
        ByteBuffer.allocate(prefix.length + record.key().length)
            .put(prefix)
            .put(record.key())
            .array();
    scratch.add(
        keys, new Entry(key, record.value(), 0, createRevision, 0, new Entry.End(-1, leaseId)));
    return true;
  }

  void forEachKey(Consumer<byte[]> action) throws IOException {
    keys.forEach(entry -> action.accept(entry.key()));
  }

  long count() {
    return keys.count();
  }

  /**
   * Finds the ids that the tenant uses for other leases, before anything is written. A lease counts
   * as that of an earlier run if it has the same TTL, and this import attaches its first key to it.
   */
  void checkIds(Leases leases, Duration retryFor) throws IOException, InterruptedException {
    Map<Long, byte[]> firstKeys = new HashMap<>();
    for (LeaseInfo lease : new Backoff(retryFor).retry(leases::list)) {
      if (!seconds.containsKey(lease.id())) {
        continue;
      } else if (lease.ttlMs() != ttl(lease.id()).toMillis()) {
        taken.add(lease.id());
        continue;
      }
      new Backoff(retryFor)
          .retry(() -> firstKey(leases, lease.id()))
          .ifPresent(key -> firstKeys.put(lease.id(), key));
    }
    if (!firstKeys.isEmpty()) {
      keys.forEach(entry -> {
        if (Arrays.equals(firstKeys.get(entry.end().leaseId()), entry.key())) {
          firstKeys.remove(entry.end().leaseId());
        }
      });
    }
    taken.addAll(firstKeys.keySet());
    for (long leaseId : taken) {
      // No client knows the id of a lease that stands for a TTL, so that one can change.
      if (!SnapshotLeases.isOfTtl(leaseId)) {
        throw inUse(leaseId);
      }
    }
  }

  private static Optional<byte[]> firstKey(Leases leases, long leaseId) {
    try {
      return leases.infoWithKeys(leaseId).keys().stream().findFirst();
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.LEASE_NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static CliException inUse(long leaseId) {
    return CliException.conflict(
        "the tenant has another lease with the id %s; revoke it, import into another tenant, or omit --keep-leases"
            .formatted(leaseId));
  }

  private Duration ttl(long leaseId) {
    return Duration.ofSeconds(seconds.getOrDefault(leaseId, 1L));
  }

  /** Grants the leases and writes the keys. Returns the number of keys whose lease ended first. */
  long write(Kv kv, Leases leases, Duration retryFor) throws IOException, InterruptedException {
    BatchSender sender = new BatchSender(kv, retryFor);
    keys.forEach(entry -> {
      boolean isQueued = isQueued(entry);
      if (isQueued || !batch.hasRoomFor(entry.key(), entry.value())) {
        send(sender);
      }
      long leaseId = grant(leases, entry.end().leaseId(), retryFor);
      batch.put(entry.key(), entry.value(), PutOptions.DEFAULT.endsWith(leaseId));
      if (isQueued) {
        send(sender);
      }
    });
    send(sender);
    for (long leaseId : seconds.keySet()) {
      var _ = grant(leases, leaseId, retryFor);
    }
    return expired;
  }

  /** etcd's locks and elections end a key with its lease in hexadecimal. A batch has no order. */
  private static boolean isQueued(Entry entry) {
    // The highest digit changes with the id.
    String digits = Long.toHexString(entry.end().leaseId() & (-1L >>> 4));
    return new String(entry.key(), ISO_8859_1).endsWith(digits);
  }

  /** Grants a lease unless that was done, and returns its id in the tenant. */
  private long grant(Leases leases, long leaseId, Duration retryFor) throws InterruptedException {
    Long known = granted.get(leaseId);
    if (known != null) {
      return known;
    }
    Duration ttl = ttl(leaseId);
    long id =
        new Backoff(retryFor)
            .retry(() -> taken.contains(leaseId) ? leases.grant(ttl) : grantAs(leases, leaseId));
    granted.put(leaseId, id);
    return id;
  }

  private long grantAs(Leases leases, long leaseId) {
    try {
      return leases.grant(ttl(leaseId), leaseId);
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.LEASE_EXISTS) {
        throw e;
      }
    }
    // An earlier attempt or run has granted it, or another client since the ids were checked.
    if (leases.info(leaseId).ttlMs() != ttl(leaseId).toMillis()) {
      throw inUse(leaseId);
    }
    return leaseId;
  }

  private void send(BatchSender sender) throws InterruptedException {
    if (batch.isEmpty()) {
      return;
    }
    sender.send(
        batch,
        new long[batch.size()],
        (line, why) -> {
          if (!why.startsWith(ErrorCode.LEASE_NOT_FOUND.code())) {
            throw CliException.error("a key with a lease was rejected: " + why);
          }
          expired++;
        });
    batch = new Batch();
  }
}
