package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.cli.CliException;
import io.quorate.client.Batch;
import io.quorate.client.Kv;
import io.quorate.client.Leases;
import io.quorate.client.PutOptions;
import io.quorate.etcd.v3.StoredLease;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.etcd.EntrySpool;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Limits;
import io.quorate.proto.queue.QueueName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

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

  private final Set<Long> granted = new HashSet<>();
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
          "two leases of the snapshot would get the id %x; revoke one, or omit --keep-leases"
              .formatted(LeaseIds.anywhere(lease.getID())));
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

  long count() {
    return keys.count();
  }

  /** Grants the leases and writes the keys. Returns the number of keys whose lease ended first. */
  long write(Kv kv, Leases leases, Duration retryFor) throws IOException, InterruptedException {
    BatchSender sender = new BatchSender(kv, retryFor);
    keys.forEach(
        entry -> {
          boolean isQueued = isQueued(entry);
          if (isQueued || !batch.hasRoomFor(entry.key(), entry.value())) {
            send(sender);
          }
          grant(leases, entry.end().leaseId(), retryFor);
          batch.put(entry.key(), entry.value(), PutOptions.DEFAULT.endsWith(entry.end().leaseId()));
          if (isQueued) {
            send(sender);
          }
        });
    send(sender);
    for (long leaseId : seconds.keySet()) {
      grant(leases, leaseId, retryFor);
    }
    return expired;
  }

  /** etcd's locks and elections end a key with its lease in hexadecimal. A batch has no order. */
  private static boolean isQueued(Entry entry) {
    // The highest digit changes with the id.
    String digits = Long.toHexString(entry.end().leaseId() & (-1L >>> 4));
    return new String(entry.key(), ISO_8859_1).endsWith(digits);
  }

  private void grant(Leases leases, long leaseId, Duration retryFor) throws InterruptedException {
    if (!granted.add(leaseId)) {
      return;
    }
    Duration ttl = Duration.ofSeconds(seconds.getOrDefault(leaseId, 1L));
    try {
      var unused = new Backoff(retryFor).retry(() -> leases.grant(ttl, leaseId));
    } catch (QuorateException e) {
      // An earlier attempt or run has granted it.
      if (e.code() != ErrorCode.LEASE_EXISTS) {
        throw e;
      }
    }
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
