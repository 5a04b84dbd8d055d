package io.quorate.storage.background.cut;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A series of cuts of all keys, with one attempt each. A cut leaves out the groups that do not
 * reply promptly, and excludes the tenants that it can't validate, so nobody delays it.
 *
 * <p>A cut may begin when the previous one has its instant, which keeps the instants in order. A
 * pause of commits runs beside the series, and the first cut after it has drained ends it.
 *
 * <p>Non-blocking. One thread at a time calls {@link #next}, and no call is made under the lock.
 */
final class PeriodicCuts {
  /**
   * What two intervals leave of a second. A hold delays the instant of its cut by about a round.
   */
  private static final long UNEVEN_ROUND_MS = 1_000 - 2 * CutRecorder.INTERVAL_MS;

  private final CatalogFeed feed;
  private final LeaderRounds rounds;
  private final LongSupplier wallClockMs;
  private final Runnable wake;

  // Guarded by this.
  private final CutPacing pacing = new CutPacing(nowMs());
  private Map<String, Long> previousRevisions = Map.of();
  private boolean isIdle;
  private boolean isObserving;
  private @Nullable Pause pause;

  /** Whether a cut could not begin, because the previous one had no instant yet. */
  private boolean isDue;

  /** Whether a cut with holds is in flight, which has yet to report on their rate limit. */
  private boolean isHolding;

  private record Pause(long holdId, long startMs, CompletableFuture<Boolean> drained) {}

  /**
   * How to take a cut.
   *
   * @param isShortcut whether the previous revisions replace round one
   */
  private record Plan(
      long holdId,
      boolean holds,
      @Nullable Pause pause,
      Map<String, Long> previous,
      boolean isShortcut) {}

  /**
   * @param wake asks for a call of {@link #next} soon, because one is overdue or commits are paused
   *     for it
   */
  PeriodicCuts(CatalogFeed feed, LeaderRounds rounds, LongSupplier wallClockMs, Runnable wake) {
    this.feed = feed;
    this.rounds = rounds;
    this.wallClockMs = wallClockMs;
    this.wake = wake;
  }

  /** Begins a cut, unless the previous one has no instant yet, or a quick pause comes first. */
  Optional<CompletionStage<PeriodicCut>> next(Set<String> groupIds) {
    Pause begun = beginPause();
    if (begun != null) {
      rounds
          .pause(groupIds, 0, begun.holdId())
          .whenComplete((done, error) -> {
            begun.drained().complete(true);
            wake.run();
          });
    }
    return begun != null && rounds.times().isQuick()
        ? Optional.empty()
        : Optional.ofNullable(plan(groupIds)).map(plan -> take(groupIds, plan));
  }

  /** Continues the series of the previous leader, whose last record this is. */
  synchronized void continueAfter(CutRecord last) {
    previousRevisions = revisions(last.getCut().getGroupsMap());
    isIdle = false;
    if (last.getChanged().getTenantsCount() > 0 || last.getBusyTenantsCount() > 0) {
      pacing.expectBusyTenants();
    }
  }

  /** Whether holds over a slow link give some cuts their instants much later than others. */
  synchronized boolean isUneven() {
    return pacing.hasBusyTenants() && rounds.times().roundMs() >= UNEVEN_ROUND_MS;
  }

  private synchronized @Nullable Pause beginPause() {
    if (pause != null || isHolding || !pacing.shouldPause(nowMs())) {
      return null;
    }
    pause = new Pause(ThreadLocalRandom.current().nextLong(), nowMs(), new CompletableFuture<>());
    return pause;
  }

  private synchronized @Nullable Plan plan(Set<String> groupIds) {
    isDue = isObserving;
    if (isObserving) {
      return null;
    }
    isObserving = true;
    Pause drained = pause;
    if (drained != null && drained.drained().isDone()) {
      pause = null;
      isHolding = true;
      return new Plan(drained.holdId(), true, drained, previousRevisions, false);
    }
    // A hold would delay the commits that a pause waits for.
    boolean holds = pause == null && !isHolding && pacing.shouldHold(nowMs());
    isHolding |= holds;
    // After a write the shortcut is a detour, which a slow link has no time for.
    boolean isShortcut =
        isIdle && !holds && rounds.times().isQuick() && previousRevisions.keySet().equals(groupIds);
    long holdId = ThreadLocalRandom.current().nextLong();
    return new Plan(holdId, holds, null, previousRevisions, isShortcut);
  }

  private CompletionStage<PeriodicCut> take(Set<String> groupIds, Plan plan) {
    return CompletableFuture.completedStage(plan)
        .thenCompose(begun -> observe(groupIds, plan))
        .thenApply(observed -> Map.entry(wallClockMs.getAsLong(), observed))
        .whenComplete((observed, error) -> {
          if (observed(plan, observed == null ? Map.of() : revisions(observed.getValue()))) {
            wake.run();
          }
        })
        .thenCompose(observed -> confirm(plan, observed.getKey(), observed.getValue()))
        .whenComplete((cut, error) -> ended(plan, cut));
  }

  private CompletionStage<RoundReply> observe(Set<String> groupIds, Plan plan) {
    if (plan.isShortcut()) {
      RoundReply.Builder expected = RoundReply.newBuilder();
      plan.previous()
          .forEach((id, revision) -> expected.putPoints(id, MoveCodec.point(revision, 0)));
      return CompletableFuture.completedStage(expected.build());
    }
    return rounds.observe(
        groupIds,
        ObserveRequest.newBuilder()
            .setIsPeriodic(true)
            .setHoldId(plan.holdId())
            .setHoldMs(plan.holds() ? rounds.times().holdMs() : 0)
            .build());
  }

  /** Returns whether a call of {@link #next} has waited for this. */
  private synchronized boolean observed(Plan plan, Map<String, Long> revisions) {
    isObserving = false;
    previousRevisions = revisions;
    if (plan.pause() != null) {
      pacing.paused(plan.pause().startMs(), nowMs());
    }
    return isDue;
  }

  private CompletionStage<PeriodicCut> confirm(Plan plan, long atMs, RoundReply observed) {
    CatalogView view = feed.require();
    boolean mayExclude = FormatLevel.LONG_RUNNING.isActiveIn(view);
    ConfirmRequest.Builder request =
        ConfirmRequest.newBuilder()
            .setIsPeriodic(true)
            .setHoldId(plan.holdId())
            .setMayExclude(mayExclude)
            .setMayExcludeBusy(FormatLevel.OPERATIONS.isActiveIn(view) && !plan.isShortcut())
            .putAllPreviousRevisions(plan.previous());
    return rounds
        .confirm(observed, request)
        .thenApply(result -> {
          boolean isRefuted = result.getChangedCount() > 0 || result.getLeadersCount() > 0;
          return new PeriodicCut(atMs, result, mayExclude, plan.isShortcut() && isRefuted);
        });
  }

  private synchronized void ended(Plan plan, @Nullable PeriodicCut cut) {
    isHolding &= !plan.holds();
    isIdle = cut != null && revisions(cut.result()).equals(plan.previous());
    if (cut != null && !cut.isVoid()) {
      pacing.ended(cut.result(), !isIdle, nowMs());
    }
  }

  private static Map<String, Long> revisions(RoundReply reply) {
    return revisions(reply.getPointsMap());
  }

  private static Map<String, Long> revisions(Map<String, HistoryPoint> points) {
    Map<String, Long> revisions = new HashMap<>();
    points.forEach((groupId, point) -> revisions.put(groupId, point.getRevision()));
    return revisions;
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
