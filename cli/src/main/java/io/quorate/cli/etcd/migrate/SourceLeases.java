package io.quorate.cli.etcd.migrate;

import io.quorate.cli.CliException;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.LeaseLeasesResponse;
import io.quorate.etcd.v3.LeaseTimeToLiveRequest;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.proto.op.Limits;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Reads the leases that belong to a prefix: those with a key in it, and those without any key. */
final class SourceLeases {
  /** Clients need some time to find the tenant, so no lease gets less than this or its full TTL. */
  static final long GRACE_SECONDS = 30;

  private static final int CONCURRENT_CALLS = 64;

  /** A lease of the source. It is due at a time of {@link System#nanoTime}. */
  record Lease(long id, long grantedSeconds, long dueNanos) {
    long remainingSeconds() {
      return TimeUnit.NANOSECONDS.toSeconds(dueNanos - System.nanoTime()) + 1;
    }

    /** The lease's TTL in the tenant. */
    Duration ttl(boolean isFull) {
      long seconds =
          isFull
              ? grantedSeconds
              : Math.min(grantedSeconds, Math.max(GRACE_SECONDS, remainingSeconds()));
      return Duration.ofSeconds(Math.min(seconds, Limits.MAX_TTL_MS / 1_000));
    }
  }

  private final Source source;
  private final Prefix prefix;

  /** The leases that were found to have only keys outside the prefix. */
  private final Set<Long> foreign = new HashSet<>();

  SourceLeases(Source source, Prefix prefix) {
    this.source = source;
    this.prefix = prefix;
  }

  /** Reads the leases by id, given those that are known to have keys in the prefix. */
  Map<Long, Lease> read(Set<Long> used) {
    Set<Long> ids = new TreeSet<>(used);
    ids().stream().filter(id -> !foreign.contains(id)).forEach(ids::add);
    Map<Long, Lease> leases = new HashMap<>();
    describe(ids, id -> !prefix.bytes().isEmpty() && !used.contains(id), any -> add(any, leases));
    requireFit(leases.keySet());
    return leases;
  }

  /** The ids of all of etcd's leases, whatever their keys. */
  List<Long> ids() {
    return source
        .call("Lease/LeaseLeases", EmptyRequest.getDefaultInstance(), LeaseLeasesResponse.parser())
        .getLeasesList()
        .stream()
        .map(LeaseLeasesResponse.Status::getID)
        .toList();
  }

  /** Passes on etcd's state of each lease. One that has ended has no positive TTL. */
  void describe(
      Collection<Long> ids, LongPredicate withKeys, Consumer<LeaseTimeToLiveResponse> sink) {
    List<LeaseTimeToLiveRequest> requests =
        ids.stream()
            .map(id ->
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys.test(id)).build())
            .toList();
    for (int from = 0; from < requests.size(); from += CONCURRENT_CALLS) {
      var some = requests.subList(from, Math.min(requests.size(), from + CONCURRENT_CALLS));
      source.callAll("Lease/LeaseTimeToLive", some, LeaseTimeToLiveResponse.parser()).forEach(sink);
    }
  }

  private void add(LeaseTimeToLiveResponse response, Map<Long, Lease> leases) {
    if (response.getKeysCount() > 0 && response.getKeysList().stream().noneMatch(prefix::has)) {
      foreign.add(response.getID());
    } else if (response.getGrantedTTL() > 0) {
      // etcd rounds the remaining time down.
      long seconds = Math.min(response.getTTL() + 1, Limits.MAX_TTL_MS / 1_000);
      long dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      leases.put(response.getID(), new Lease(response.getID(), response.getGrantedTTL(), dueNanos));
    }
  }

  private static void requireFit(Set<Long> ids) {
    if (ids.size() > Limits.MAX_LEASES) {
      throw CliException.error(
          "etcd has %s leases, and a tenant holds %s".formatted(ids.size(), Limits.MAX_LEASES));
    }
    Map<Long, Long> owners = new HashMap<>();
    for (long id : ids) {
      Long other = owners.put(LeaseIndex.idInTenant(id), id);
      if (other != null) {
        throw CliException.error(
            "the leases %s and %s would have the same id in the tenant; revoke one of them"
                .formatted(Long.toHexString(id), Long.toHexString(other)));
      }
    }
  }
}
