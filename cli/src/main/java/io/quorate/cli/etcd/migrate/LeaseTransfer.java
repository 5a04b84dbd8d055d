package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.etcd.migrate.LeaseIndex.Leased;
import io.quorate.cli.etcd.migrate.SourceLeases.Lease;
import io.quorate.client.AsyncLeases;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaseInfo;
import io.quorate.client.Operations;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Grants the source's leases in the tenant, and attaches their keys, which rewrites those.
 *
 * <p>To keep the pause short, the leases that are far from their end go before the fence. A thread
 * renews the short ones until this is closed, and others if they would end during the switch. The
 * methods are for one thread.
 */
final class LeaseTransfer implements AutoCloseable {
  private static final long EARLY_SECONDS = 300;
  private static final long RENEWED_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MARGIN_SECONDS = 15;
  static final long RENEWAL_MS = 500;
  private static final int CONCURRENT_CALLS = 64;

  private record Renewal(boolean isShort, long fromNanos) {}

  /** A key in a queue, with the number of keys before it that are also created again. */
  private record Waiter(Leased key, int place) {}

  private final QuorateClient client;
  private final AsyncLeases leases;
  private final Target target;
  private final SourceLeases source;
  private final LeaseIndex keys;
  private final boolean hasFullTtls;

  /** By their ids in the tenant, the time from which each lease is renewed. */
  private final Map<Long, Renewal> renewals = new ConcurrentHashMap<>();

  private final ScheduledExecutorService renewer = Executors.newSingleThreadScheduledExecutor();

  LeaseTransfer(
      QuorateClient client,
      Target target,
      SourceLeases source,
      LeaseIndex keys,
      boolean hasFullTtls,
      Consumer<String> warnings) {
    this.client = client;
    this.leases = client.async().leases();
    this.target = target;
    this.source = source;
    this.keys = keys;
    this.hasFullTtls = hasFullTtls;
    var _ =
        renewer.scheduleWithFixedDelay(
            () -> renew(warnings), RENEWAL_MS, RENEWAL_MS, TimeUnit.MILLISECONDS);
  }

  private void renew(Consumer<String> warnings) {
    try {
      long now = System.nanoTime();
      keepAlive(
          leases,
          renewals.entrySet().stream()
              .filter(lease -> now - lease.getValue().fromNanos() >= 0)
              .map(Map.Entry::getKey)
              .toList());
    } catch (QuorateException e) {
      warnings.accept("warning: the tenant's short leases were not renewed: " + e.detail());
    }
  }

  /** Renews those of the tenant's leases that still exist. */
  static void keepAlive(AsyncLeases leases, Collection<Long> ids) {
    forAll(ids, id -> ignoringAbsent(leases.keepAlive(id)));
  }

  /** The tenant is ready, so a lease that is not short may now end. */
  void handOver() {
    renewals.values().removeIf(renewal -> !renewal.isShort());
  }

  /** Revokes the leases that an unfinished switch has left, and so deletes their keys. */
  static void revokeAll(QuorateClient client) {
    forAll(
        client.leases().list().stream().map(LeaseInfo::id).toList(),
        id -> ignoringAbsent(client.async().leases().revoke(id)));
  }

  /** Before the fence: orders the queues, and transfers the leases that are far from their end. */
  void begin() {
    orderQueues();
    grant(read().values().stream().filter(any -> any.remainingSeconds() > EARLY_SECONDS).toList());
  }

  /** Behind the fence: transfers the others, and corrects those that were renewed or revoked. */
  void finish() {
    Map<Long, Lease> current = read();
    Set<Long> outdated = new HashSet<>();
    keys.granted()
        .forEach((id, dueNanos) -> {
          Lease now = current.get(id);
          if (now == null || Math.abs(now.dueNanos() - dueNanos) > RENEWED_NANOS) {
            outdated.add(id);
          }
        });
    keys.granted().keySet().removeAll(outdated);
    // A lease can end behind a fence of roles, and its deletions may not have arrived yet.
    for (Leased ended : select(key -> !current.containsKey(key.lease()))) {
      keys.remove(ended.key());
      target.delete(ended.key());
    }
    rewrite(select(key -> outdated.contains(key.lease())));
    forAll(outdated, id -> leases.revoke(LeaseIndex.idInTenant(id)));
    orderQueues();
    grant(current.values().stream().filter(any -> !keys.granted().containsKey(any.id())).toList());
  }

  private Map<Long, Lease> read() {
    return source.read(keys.all().stream().map(Leased::lease).collect(Collectors.toSet()));
  }

  private List<Leased> select(Predicate<Leased> test) {
    return keys.all().stream().filter(test).toList();
  }

  private void grant(List<Lease> wanted) {
    forAll(
        wanted,
        lease -> {
          Duration ttl = lease.ttl(hasFullTtls);
          boolean isShort = ttl.toSeconds() <= SourceLeases.GRACE_SECONDS;
          long safeNanos = isShort ? 0 : ttl.minusSeconds(MARGIN_SECONDS).toNanos();
          Renewal renewal = new Renewal(isShort, System.nanoTime() + safeNanos);
          return leases
              .grant(ttl, LeaseIndex.idInTenant(lease.id()))
              .thenAccept(id -> renewals.put(id, renewal));
        });
    wanted.forEach(lease -> keys.granted().put(lease.id(), lease.dueNanos()));
    Set<Long> ids = wanted.stream().map(Lease::id).collect(Collectors.toSet());
    rewrite(select(key -> ids.contains(key.lease())));
  }

  /**
   * Gives the keys of each lock and election their order, since the lowest create revision is the
   * holder's. etcd's recipe names such a key after its lease, and so do service registries. Each
   * place takes a transaction, so a queue is created again only from its first misplaced key on.
   */
  private void orderQueues() {
    Collection<List<Leased>> queues =
        keys.all().stream()
            .filter(key -> key.key().endsWith(suffix(key)))
            .sorted(Comparator.comparingLong(Leased::createRevision))
            .collect(
                Collectors.groupingBy(
                    key -> key.key().substring(0, key.key().size() - suffix(key).size())))
            .values();
    Map<ByteString, Long> created = new HashMap<>();
    target.flush();
    for (List<Leased> batch :
        batches(queues.stream().filter(any -> any.size() > 1).flatMap(List::stream).toList())) {
      get(batch).forEach(row -> created.put(Target.wrap(row.key()), row.createRevision()));
    }
    List<Waiter> waiters = new ArrayList<>();
    for (List<Leased> queue : queues) {
      int first = 1;
      while (first < queue.size()
          && created.getOrDefault(queue.get(first - 1).key(), 0L)
              < created.getOrDefault(queue.get(first).key(), 0L)) {
        first++;
      }
      for (int i = first; i < queue.size(); i++) {
        waiters.add(new Waiter(queue.get(i), i - first));
      }
    }
    waiters.sort(Comparator.comparingInt(Waiter::place));
    createAgain(waiters);
  }

  /** Deletes keys in batches, and writes those of each place in a later transaction. */
  private void createAgain(List<Waiter> waiters) {
    int next = 0;
    for (List<Leased> batch : batches(waiters.stream().map(Waiter::key).toList())) {
      List<KeyValue> rows = get(batch);
      batch.forEach(key -> target.delete(key.key()));
      int place = -1;
      for (KeyValue row : rows) {
        Waiter waiter = waiters.get(next++);
        if (waiter.place() != place) {
          target.flush();
          place = waiter.place();
        }
        put(waiter.key(), row);
      }
      target.flush();
    }
  }

  private static ByteString suffix(Leased key) {
    return ByteString.copyFromUtf8("/" + Long.toHexString(key.lease()));
  }

  /** Writes keys again, with their leases if those are granted. */
  private void rewrite(List<Leased> all) {
    target.flush();
    for (List<Leased> batch : batches(all)) {
      List<KeyValue> rows = get(batch);
      for (int i = 0; i < batch.size(); i++) {
        put(batch.get(i), rows.get(i));
      }
      target.flush();
    }
  }

  private static List<List<Leased>> batches(List<Leased> all) {
    List<List<Leased>> batches = new ArrayList<>();
    List<Leased> batch = new ArrayList<>();
    long bytes = 0;
    for (Leased key : all) {
      long size = key.key().size() + (long) key.valueBytes();
      if (batches.isEmpty()
          || batch.size() == Target.BATCH_KEYS
          || bytes + size > Target.BATCH_BYTES) {
        batch = new ArrayList<>();
        batches.add(batch);
        bytes = 0;
      }
      batch.add(key);
      bytes += size;
    }
    return batches;
  }

  private List<KeyValue> get(List<Leased> batch) {
    Operations gets = Transaction.always();
    batch.forEach(key -> gets.get(key.key().toByteArray()));
    TransactionResult values = client.kv().commit(gets.build());
    List<KeyValue> rows = new ArrayList<>();
    for (Leased key : batch) {
      rows.add(
          values
              .got(rows.size())
              .orElseThrow(() -> new Target.ForeignWrite(key.key().toByteArray())));
    }
    return rows;
  }

  private void put(Leased key, KeyValue row) {
    boolean isGranted = keys.granted().containsKey(key.lease());
    long lease = isGranted ? LeaseIndex.idInTenant(key.lease()) : 0;
    target.put(key.key(), Target.wrap(row.requireValue()), lease);
  }

  private static CompletableFuture<?> ignoringAbsent(CompletableFuture<?> call) {
    return call.exceptionallyCompose(failure ->
        (failure instanceof QuorateException ? failure : failure.getCause())
                    instanceof QuorateException error
                && error.code() == ErrorCode.LEASE_NOT_FOUND
            ? CompletableFuture.completedFuture(null)
            : CompletableFuture.failedFuture(failure));
  }

  private static <T> void forAll(Collection<T> items, Function<T, CompletableFuture<?>> call) {
    List<T> all = List.copyOf(items);
    for (int from = 0; from < all.size(); from += CONCURRENT_CALLS) {
      List<T> some = all.subList(from, Math.min(all.size(), from + CONCURRENT_CALLS));
      try {
        CompletableFuture.allOf(some.stream().map(call).toArray(CompletableFuture<?>[]::new)).get();
      } catch (InterruptedException e) {
        throw SourceCall.interrupted(e);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof QuorateException error
            ? error
            : ErrorCode.INTERNAL.error("a call for a lease has failed", e);
      }
    }
  }

  @Override
  public void close() {
    renewer.shutdown();
  }
}
