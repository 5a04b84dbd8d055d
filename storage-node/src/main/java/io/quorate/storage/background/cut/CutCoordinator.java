package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.data.group.TaskTimer;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Takes validated cuts. Round one collects a committed revision from each group's leader. Round two
 * starts when all have replied, and confirms by linearizable reads that the keys have not changed
 * since. So all groups had those states at the instant between the rounds. If keys have changed,
 * the next attempt asks the leaders to hold back proposals between the rounds. If transactions over
 * several groups were in flight, an earlier round pauses their commits.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class CutCoordinator implements Cuts {
  /** A hold that was too short doubles up to this, unless the measured rounds need more. */
  private static final int MAX_DOUBLED_HOLD_MS = 400;

  private static final long MAX_BACKOFF_MS = 200;

  private final CatalogFeed feed;
  private final LeaderRounds rounds;
  private final LongSupplier wallClockMs;

  public CutCoordinator(CatalogFeed feed, CutRounds rounds, LongSupplier wallClockMs) {
    this(feed, new LeaderRounds(feed, rounds, System::nanoTime), wallClockMs);
  }

  CutCoordinator(CatalogFeed feed, LeaderRounds rounds, LongSupplier wallClockMs) {
    this.feed = feed;
    this.rounds = rounds;
    this.wallClockMs = wallClockMs;
  }

  @Override
  public CompletionStage<Cut> take(Collection<String> groupIds, int tenantId) {
    if (feed.current().filter(FormatLevel.RECOVERY::isActiveIn).isEmpty()) {
      return CompletableFuture.failedStage(
          ErrorCode.UNAVAILABLE.error(
              "can't take a consistent cut: not all nodes are known to run a version that"
                  + " supports it; finish the upgrade and retry"));
    }
    return new Attempts(groupIds, tenantId).next();
  }

  /** Starts a series of cuts, which shares the measurements of this coordinator. */
  PeriodicCuts periodic(Runnable wake) {
    return new PeriodicCuts(feed, rounds, wallClockMs, wake);
  }

  /** The attempts at one cut. They run one after the other, on changing threads. */
  private final class Attempts {
    private final Set<String> groupIds;
    private final int tenantId;
    private final long startNanos = System.nanoTime();
    private int number;
    private int holdMs;
    private boolean pausesCommits;

    /** Whether the cut needs a stuck commit or a tenant's pause to end. Holds would not help. */
    private boolean awaitsCommit;

    Attempts(Collection<String> groupIds, int tenantId) {
      this.groupIds = new TreeSet<>(groupIds);
      this.tenantId = tenantId;
    }

    CompletionStage<Cut> next() {
      number++;
      long holdId = ThreadLocalRandom.current().nextLong();
      ObserveRequest observe =
          ObserveRequest.newBuilder()
              .setTenantId(tenantId)
              .setHoldId(holdId)
              .setHoldMs(awaitsCommit ? 0 : holdMs)
              .build();
      CompletionStage<?> paused =
          pausesCommits && observe.getHoldMs() > 0
              ? rounds.pause(groupIds, tenantId, holdId)
              : CompletableFuture.completedStage(true);
      return paused
          .thenCompose(drained -> rounds.observe(groupIds, observe))
          .thenCompose(observed -> {
            long atMs = wallClockMs.getAsLong();
            // Round two also runs after a failure of round one, since it ends the holds.
            return rounds
                .confirm(
                    observed, ConfirmRequest.newBuilder().setTenantId(tenantId).setHoldId(holdId))
                .thenCompose(result -> decide(result, atMs));
          });
    }

    /** Ends with a cut or an error, or starts the next attempt. */
    private CompletionStage<Cut> decide(RoundReply result, long atMs) {
      if (result.getPointsCount() == groupIds.size()) {
        return CompletableFuture.completedStage(
            Cut.newBuilder().setAtMs(atMs).putAllGroups(result.getPointsMap()).build());
      }
      int patienceMs = rounds.times().patienceMs();
      long leftMs = patienceMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      awaitsCommit = result.getStuckTenantsCount() > 0;
      if (leftMs < 0
          || (awaitsCommit && Collections.max(result.getStuckTenantsMap().values()) > patienceMs)) {
        return CompletableFuture.failedStage(failure(result));
      }
      pausesCommits |= result.getHasTransactions();
      if (result.getFailedCount() > 0) {
        // No group is held while another one elects a leader.
        holdMs = 0;
      } else if (result.getChangedCount() > 0 && !result.getHoldRefused()) {
        holdMs = Math.max(rounds.times().holdMs(), Math.min(2 * holdMs, MAX_DOUBLED_HOLD_MS));
      }
      return TaskTimer.SYSTEM.delay(Math.min(leftMs, delayMs(result))).thenCompose(due -> next());
    }

    /** A hold that only some groups grant costs their time, and gains nothing. */
    private long delayMs(RoundReply result) {
      boolean isStalled = awaitsCommit || result.getFailedCount() > 0 || result.getHoldRefused();
      long backoffMs = isStalled ? Math.min(MAX_BACKOFF_MS, 20L * (number - 1)) : 0;
      return holdMs == 0 || awaitsCommit
          ? backoffMs
          : Math.max(backoffMs, LeaderRounds.holdWaitMs(result));
    }

    private QuorateException failure(RoundReply result) {
      for (String groupId : groupIds) {
        if (!result.containsPoints(groupId) && !result.getChangedList().contains(groupId)) {
          return ErrorCode.UNAVAILABLE.error(
              "can't take a consistent cut: group %s did not take part (%s); retry later"
                  .formatted(
                      groupId, result.getFailedOrDefault(groupId, "it is not in the catalog")));
        }
      }
      if (awaitsCommit) {
        int stuck = Collections.min(result.getStuckTenantsMap().keySet());
        Optional<TenantRecord> tenant = feed.tenants().find(stuck);
        // Only tenants with one shard are paused, and those have no commits over several groups.
        String name = tenant.map(TenantRecord::getName).orElse("#" + stuck);
        String reason =
            tenant.filter(known -> known.getShards() == 1).isPresent()
                ? "tenant " + name + " is paused for a restore or a revert"
                : "a committed transaction of tenant " + name + " has not reached all its groups";
        // A gateway takes UNAVAILABLE for a failure of this node, and would drop the message.
        return ErrorCode.OVERLOADED.error(
            "can't take a consistent cut: %s; see quorate cluster health, and retry later"
                .formatted(reason));
      }
      return ErrorCode.OVERLOADED.error(
          "can't take a consistent cut: keys of group %s changed in every attempt%s; retry later"
              .formatted(
                  result.getChanged(0),
                  result.getHoldRefused()
                      ? ", and the rate limit on holding writes is reached"
                      : ""));
    }
  }
}
