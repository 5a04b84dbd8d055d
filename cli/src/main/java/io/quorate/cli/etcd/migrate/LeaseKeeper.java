package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.client.LeaseInfo;
import io.quorate.client.QuorateClient;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeps the leases of a ready tenant alive while their clients still renew them at the fenced etcd.
 * The methods are for one thread.
 */
final class LeaseKeeper {
  private static final long GRACE_MS = SourceLeases.GRACE_SECONDS * 1_000;

  /** Both sides round a lease's time, so a smaller lead of etcd proves no renewal. */
  private static final long ROUNDING_MS = 2_000;

  private final QuorateClient client;
  private final SourceLeases source;
  private final Prefix prefix;
  private final Consumer<String> warnings;

  LeaseKeeper(QuorateClient client, SourceLeases source, Prefix prefix, Consumer<String> warnings) {
    this.client = client;
    this.source = source;
    this.prefix = prefix;
    this.warnings = warnings;
  }

  /** Renews what is about to end, and throws if the tenant lacks a live lease that has keys. */
  void requireLeases() {
    List<Long> ids = source.ids();
    renew(ids);
    Map<Long, LeaseInfo> own = tenantLeases();
    source.describe(
        ids.stream().filter(id -> !own.containsKey(LeaseIndex.idInTenant(id))).toList(),
        id -> true,
        this::requireUnused);
  }

  private void requireUnused(LeaseTimeToLiveResponse lease) {
    for (ByteString key : lease.getKeysList()) {
      if (lease.getTTL() > 0 && prefix.has(key)) {
        throw CliException.conflict(
            "the lease %s with the key %s is alive in etcd, but has ended in the tenant. Unless clients already use the tenant, don't repoint them: go back with --unfence, and migrate into a new tenant"
                .formatted(Long.toHexString(lease.getID()), Prefix.show(key)));
      }
    }
  }

  /** Runs an action, which must not use the source: another thread does until this returns. */
  void keepDuring(Runnable action) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Thread renewer =
        new Thread(
            () -> {
              try {
                renewUntilInterrupted();
              } finally {
                ended.complete(true);
              }
            },
            "lease-keeper");
    renewer.start();
    try {
      action.run();
    } finally {
      renewer.interrupt();
      var _ = ended.join();
    }
  }

  private void renewUntilInterrupted() {
    boolean hasWarned = false;
    while (!Thread.currentThread().isInterrupted()) {
      try {
        Thread.sleep(LeaseTransfer.RENEWAL_MS);
        renew(source.ids());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (SourceException | QuorateException | CliException e) {
        if (!hasWarned && !Thread.currentThread().isInterrupted()) {
          hasWarned = true;
          warnings.accept("warning: etcd's lease renewals were not passed on: " + e.getMessage());
        }
      }
    }
  }

  /** Of the leases near their end in the tenant, renews those that last longer in etcd. */
  private void renew(List<Long> ids) {
    Map<Long, LeaseInfo> ending = tenantLeases();
    ending.values().removeIf(lease -> lease.remainingMs() > GRACE_MS);
    List<Long> renewed = new ArrayList<>();
    source.describe(
        ids.stream().filter(id -> ending.containsKey(LeaseIndex.idInTenant(id))).toList(),
        id -> false,
        lease -> {
          LeaseInfo own = Objects.requireNonNull(ending.get(LeaseIndex.idInTenant(lease.getID())));
          boolean isShort = own.ttlMs() <= GRACE_MS;
          if (lease.getTTL() > (isShort ? 0 : (own.remainingMs() + ROUNDING_MS) / 1_000)) {
            renewed.add(own.id());
          }
        });
    LeaseTransfer.keepAlive(client.async().leases(), renewed);
  }

  private Map<Long, LeaseInfo> tenantLeases() {
    return client.leases().list().stream().collect(Collectors.toMap(LeaseInfo::id, any -> any));
  }
}
