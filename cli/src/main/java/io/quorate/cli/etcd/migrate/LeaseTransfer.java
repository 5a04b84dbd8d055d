package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.etcd.migrate.LeaseIndex.Leased;
import io.quorate.cli.etcd.migrate.SourceLeases.Lease;
import io.quorate.client.AsyncLeases;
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
 * renews the short ones until this is closed. The methods are for one thread.
 */
final class LeaseTransfer implements AutoCloseable {
  private static final long EARLY_SECONDS = 300;
  private static final long RENEWED_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long RENEWAL_MS = 500;
  private static final int CONCURRENT_CALLS = 64;

  private final QuorateClient client;
  private final AsyncLeases leases;
  private final Target target;
  private final SourceLeases source;
  private final LeaseIndex keys;
  private final boolean hasFullTtls;
  private final Set<Long> renewed = ConcurrentHashMap.newKeySet();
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
    var unused =
        renewer.scheduleWithFixedDelay(
            () -> renew(warnings), RENEWAL_MS, RENEWAL_MS, TimeUnit.MILLISECONDS);
  }

  private void renew(Consumer<String> warnings) {
    try {
      forAll(renewed, id -> ignoringAbsent(leases.keepAlive(id)));
    } catch (QuorateException e) {
      warnings.accept("warning: the tenant's short leases were not renewed: " + e.detail());
    }
  }

  /** Revokes the leases that an unfinished switch has left, and so deletes their keys. */
  static void revokeAll(QuorateClient client) {
    forAll(
        client.leases().list().stream().map(LeaseInfo::id).toList(),
        id -> ignoringAbsent(client.async().leases().revoke(id)));
  }

  /** Before the fence: transfers the leases that can't end during the switch. */
  void begin() {
    grant(read().values().stream().filter(any -> any.remainingSeconds() > EARLY_SECONDS).toList());
  }

  /** Behind the fence: transfers the others, and corrects those that were renewed or revoked. */
  void finish() {
    Map<Long, Lease> current = read();
    Set<Long> outdated = new HashSet<>();
    keys.granted()
        .forEach(
            (id, dueNanos) -> {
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
    rewrite(select(key -> outdated.contains(key.lease())), false);
    forAll(outdated, id -> leases.revoke(LeaseIndex.idInTenant(id)));
    grant(current.values().stream().filter(any -> !keys.granted().containsKey(any.id())).toList());
    orderQueues();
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
          CompletableFuture<Long> granted = leases.grant(ttl, LeaseIndex.idInTenant(lease.id()));
          return ttl.toSeconds() <= SourceLeases.GRACE_SECONDS
              ? granted.thenAccept(renewed::add)
              : granted;
        });
    wanted.forEach(lease -> keys.granted().put(lease.id(), lease.dueNanos()));
    Set<Long> ids = wanted.stream().map(Lease::id).collect(Collectors.toSet());
    rewrite(select(key -> ids.contains(key.lease())), false);
  }

  /**
   * Creates the keys of each lock and election again, in their order, since the lowest create
   * revision is the holder's. etcd's recipe names such a key after its lease.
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
    int longest = queues.stream().mapToInt(List::size).max().orElse(0);
    for (int place = 1; place < longest; place++) {
      List<Leased> waiters = new ArrayList<>();
      for (List<Leased> queue : queues) {
        if (place < queue.size()) {
          waiters.add(queue.get(place));
        }
      }
      rewrite(waiters, true);
    }
  }

  private static ByteString suffix(Leased key) {
    return ByteString.copyFromUtf8("/" + Long.toHexString(key.lease()));
  }

  /** Writes keys again, with their leases if those are granted. */
  private void rewrite(List<Leased> all, boolean asNew) {
    target.flush();
    List<Leased> batch = new ArrayList<>();
    long bytes = 0;
    for (Leased key : all) {
      long size = key.key().size() + (long) key.valueBytes();
      if (!batch.isEmpty()
          && (batch.size() == Target.BATCH_KEYS || bytes + size > Target.BATCH_BYTES)) {
        rewriteBatch(batch, asNew);
        batch.clear();
        bytes = 0;
      }
      batch.add(key);
      bytes += size;
    }
    if (!batch.isEmpty()) {
      rewriteBatch(batch, asNew);
    }
  }

  private void rewriteBatch(List<Leased> batch, boolean asNew) {
    Operations gets = Transaction.always();
    batch.forEach(key -> gets.get(key.key().toByteArray()));
    TransactionResult values = client.kv().commit(gets.build());
    if (asNew) {
      batch.forEach(key -> target.delete(key.key()));
      target.flush();
    }
    for (int i = 0; i < batch.size(); i++) {
      Leased key = batch.get(i);
      byte[] value =
          values
              .got(i)
              .orElseThrow(() -> new Target.ForeignWrite(key.key().toByteArray()))
              .requireValue();
      boolean isGranted = keys.granted().containsKey(key.lease());
      target.put(key.key(), Target.wrap(value), isGranted ? LeaseIndex.idInTenant(key.lease()) : 0);
    }
    target.flush();
  }

  private static CompletableFuture<?> ignoringAbsent(CompletableFuture<?> call) {
    return call.exceptionallyCompose(
        failure ->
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
