package io.quorate.gateway.scan;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.RevertPreview;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.kv.KeySelector;
import io.quorate.model.kv.MatchTally;
import io.quorate.model.kv.RevertEffect;
import io.quorate.model.scan.ScanRange;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.TimeText;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a revert: they find its revisions, and compare both states for a preview. Since they
 * are ordinary scans, the tenant's history window and compactions apply. Used on one event loop.
 */
public final class RevertScans {
  private static final int CHUNK_ROWS = 2_000;
  private static final int CHUNK_BYTES = 512 << 10;

  /** What a preview may have in memory: two chunks, their read-ahead, and its keys. */
  private static final int PREVIEW_BYTES = 4 << 20;

  private static final long PAGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Dispatcher dispatcher;
  private final TenantMeters meters;
  private final long timeoutNanos;
  private final KeptPreviews kept;
  private final RevertTimes times;
  private final BufferBudget memory = new BufferBudget(4L * PREVIEW_BYTES);

  public RevertScans(Dispatcher dispatcher, TenantMeters meters, int timeoutMs) {
    this.dispatcher = dispatcher;
    this.meters = meters;
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    this.kept = new KeptPreviews(dispatcher, meters, timeoutNanos);
    this.times = new RevertTimes(dispatcher, timeoutNanos);
  }

  /**
   * Adds an earlier state and the current one to a scope. If the history lacks a time, the kept
   * versions stand in for it.
   *
   * @param scope has the time of a position, if that is known
   */
  public Future<RevertScope> resolve(RevertScope scope, String before) {
    if (!dispatcher.routing().table().hasLastingUndo()) {
      return resolve(scope, ReadPoint.before(before, dispatcher.timer()));
    }
    RevertScope atomic = scope.toBuilder().setMayBeAtomic(true).build();
    long nowMs = dispatcher.timer().clusterTimeMs();
    if (Positions.looksLike(before)) {
      return resolveOrKept(
          atomic,
          ReadPoint.before(before, dispatcher.timer()),
          scope.getAsOfMs() == 0 ? 0 : scope.getAsOfMs() + 1);
    }
    long timeMs = TimeText.parse("before", before, nowMs).toEpochMilli();
    if (timeMs > 0 && nowMs - timeMs > ReadOperation.Scan.MAX_AGE_MS && kept.hasRule(scope)) {
      meters.requireMore(scope.getTenantId(), 1);
      return kept.resolve(atomic, timeMs, budget(1));
    }
    ReadPoint.Past past = (ReadPoint.Past) ReadPoint.before(before, dispatcher.timer());
    // An age names no change, so it gets a state that all groups had at one instant.
    return resolveOrKept(
        atomic, TimeSpan.parseMs(before.strip()).isPresent() ? past : past.justBefore(), timeMs);
  }

  /**
   * @param beforeMs 0 if the point's time is not known
   */
  private Future<RevertScope> resolveOrKept(RevertScope scope, ReadPoint point, long beforeMs) {
    return resolve(scope, point)
        .map(found ->
            beforeMs != 0 && kept.hasRule(scope)
                ? found.toBuilder().setFallback(kept.target(scope, beforeMs)).build()
                : found)
        .recover(failure -> {
          if (Problems.codeOf(failure) != ErrorCode.REVISION_COMPACTED) {
            return Future.failedFuture(failure);
          }
          return beforeMs != 0 && kept.hasRule(scope)
              ? kept.resolve(scope, beforeMs, budget(1))
              : times.beyondHistory(
                  scope,
                  kept.hasRule(scope)
                      ? "that position is no longer in the history, and kept versions need a time instead"
                      : "that state is not in the history, and no version rule covers these keys");
        });
  }

  /**
   * Fails if the kept versions leave a key open. It looks only at the first keys, and the job at
   * all.
   */
  public Future<RevertScope> requireDecided(RevertScope scope) {
    if (!scope.hasKept() || scope.getSkipUndecided()) {
      return Future.succeededFuture(scope);
    }
    return preview(scope, RevertWorks.start(RevertWorks.parts(scope).get(0)), Limits.MAX_SCAN_ROWS)
        .compose(page ->
            KeptPreviews.obstacle(page)
                .map(reason -> times.beyondHistory(scope, reason))
                .orElseGet(() -> Future.succeededFuture(scope)));
  }

  /**
   * Adds the time that names the state of a first page for as long as a rule keeps its versions.
   */
  public Future<RevertPreview> withChangeTime(RevertScope scope, RevertPreview page) {
    if (scope.hasKept() || !kept.coversAll(scope)) {
      return Future.succeededFuture(page);
    }
    return times
        .firstChangeMs(scope)
        .map(ms ->
            new RevertPreview(
                page.asOf(),
                page.position(),
                page.items(),
                page.nextStart(),
                Timestamps.orNull(ms),
                null,
                page.matchedPrefixes()));
  }

  private Future<RevertScope> resolve(RevertScope scope, ReadPoint point) {
    meters.requireMore(scope.getTenantId(), 1);
    ScanRange range = new ScanRange(RevertWorks.start(scope), RevertWorks.end(scope), true, false);
    return Future.succeededFuture()
        .compose(now -> {
          Scanner earlier = Scanner.beginAt(dispatcher, scope.getTenantId(), range, point);
          Scanner current = Scanner.begin(dispatcher, scope.getTenantId(), range, false);
          // In this order, no revision of the earlier state is above that of the current one.
          return earlier
              .probe(budget(1))
              .compose(probed -> current.next(budget(1)))
              .map(first ->
                  scope.toBuilder()
                      .putAllTarget(earlier.revisions())
                      .putAllReplaced(current.revisions())
                      .setAsOfMs(
                          earlier.asOf().map(Instant::toEpochMilli).orElse(scope.getAsOfMs()))
                      .build());
        });
  }

  /**
   * Lists the keys that differ between the states of a resolved scope, for about a second.
   *
   * <p>A page stays within one part of the scope, because the caller may have no right to the keys
   * between the parts.
   *
   * @param start a key within a part of the scope
   */
  public Future<RevertPreview> preview(RevertScope scope, byte[] start, int limit) {
    if (limit == 0) {
      return Future.succeededFuture(selectedPage(scope, List.of(), start));
    }
    ByteString first = ByteString.copyFrom(start);
    List<RevertScope> left =
        RevertWorks.parts(scope).stream()
            .dropWhile(part -> !RevertWorks.contains(part, first))
            .toList();
    return previewPart(left.get(0), start, limit)
        .map(page ->
            selectedPage(
                scope,
                page.items(),
                page.nextStart() == null && left.size() > 1
                    ? RevertWorks.start(left.get(1))
                    : page.nextStart()));
  }

  /** A page with those of some differences that the scope selects. */
  private static RevertPreview selectedPage(
      RevertScope scope, List<RevertPreview.RevertedKey> differences, byte @Nullable [] next) {
    Predicate<byte[]> isSelected = RevertWorks.filter(scope);
    List<RevertPreview.RevertedKey> items =
        differences.stream().filter(item -> isSelected.test(item.key())).toList();
    RevertPreview page =
        scope.hasKept() ? KeptPreviews.pageOf(scope, items, next) : pageOf(scope, items, next);
    if (!scope.hasSelected()) {
      return page;
    }
    KeySelector selector = KeySelector.of(scope.getSelected());
    MatchTally matches = new MatchTally();
    for (RevertPreview.RevertedKey item : items) {
      RevertEffect effect =
          item.effect().equals(RevertEffect.UNDECIDED)
              ? RevertEffect.SKIP
              : RevertEffect.valueOf(item.effect().toUpperCase(Locale.ROOT));
      matches.add(selector, item.key(), effect);
    }
    return new RevertPreview(
        page.asOf(),
        page.position(),
        items,
        next,
        null,
        page.warning(),
        MatchTally.infos(matches.prefixes()));
  }

  private Future<RevertPreview> previewPart(RevertScope scope, byte[] start, int limit) {
    ScanRange range =
        new ScanRange(
            start,
            RevertWorks.end(scope),
            false,
            false,
            dispatcher.routing().table().hasKeyPurges());
    BufferBudget.Share share = memory.of(scope.getTenantId());
    if (!share.reserve(PREVIEW_BYTES)) {
      throw ErrorCode.OVERLOADED.error(
          "too many previews are in progress at this gateway; retry later");
    }
    return Future.succeededFuture()
        .compose(now ->
            scope.hasKept()
                ? kept.page(scope, start, limit, nanoTime() + PAGE_NANOS)
                : new PreviewPage(scope, range, limit).fill())
        .andThen(ended -> share.release(PREVIEW_BYTES));
  }

  private static RevertPreview pageOf(
      RevertScope scope, List<RevertPreview.RevertedKey> items, byte @Nullable [] next) {
    return new RevertPreview(
        Timestamps.orNull(scope.getAsOfMs()),
        Positions.of(scope.getTargetMap()).text(),
        items,
        next);
  }

  private long nanoTime() {
    return dispatcher.timer().nanoTime();
  }

  private Scanner.Budget budget(int rows) {
    return new Scanner.Budget(rows, CHUNK_BYTES, nanoTime() + PAGE_NANOS, timeoutNanos);
  }

  /** The rows of one state, a chunk at a time. */
  private final class StateRows {
    final Deque<Entry> rows = new ArrayDeque<>();
    private final int tenantId;
    private final Scanner scanner;
    private boolean more = true;

    StateRows(int tenantId, ScanRange range, Map<String, Long> revisions) {
      this.tenantId = tenantId;
      this.scanner =
          Scanner.beginAt(dispatcher, tenantId, range, new ReadPoint.AtPosition(revisions));
    }

    boolean needsChunk() {
      return more && rows.isEmpty();
    }

    Future<?> refill() {
      if (!needsChunk()) {
        return Future.succeededFuture();
      }
      meters.more(tenantId, 1);
      return scanner
          .next(budget(CHUNK_ROWS))
          .map(chunk -> {
            more = chunk.more();
            return rows.addAll(chunk.rows());
          });
    }

    /** Removes the first row if it has this key. */
    @Nullable Entry take(byte[] key) {
      return !rows.isEmpty() && Arrays.equals(rows.getFirst().key(), key)
          ? rows.removeFirst()
          : null;
    }
  }

  private final class PreviewPage {
    private final RevertScope scope;
    private final StateRows earlier;
    private final StateRows current;
    private final int limit;
    private final long endNanos = nanoTime() + PAGE_NANOS;
    private final List<RevertPreview.RevertedKey> items = new ArrayList<>();
    private int keyBytes;
    private boolean isLate;

    PreviewPage(RevertScope scope, ScanRange range, int limit) {
      this.scope = scope;
      this.earlier = new StateRows(scope.getTenantId(), range, scope.getTargetMap());
      this.current = new StateRows(scope.getTenantId(), range, scope.getReplacedMap());
      this.limit = limit;
    }

    Future<RevertPreview> fill() {
      return Future.all(earlier.refill(), current.refill()).compose(refilled -> compare());
    }

    private Future<RevertPreview> compare() {
      while (!earlier.needsChunk() && !current.needsChunk()) {
        byte[] key =
            Stream.of(earlier.rows, current.rows)
                .filter(rows -> !rows.isEmpty())
                .map(rows -> rows.getFirst().key())
                .min(Arrays::compareUnsigned)
                .orElse(null);
        if (key == null || isLate || items.size() == limit || keyBytes >= CHUNK_BYTES) {
          return Future.succeededFuture(pageOf(scope, items, key));
        }
        RevertEffect effect =
            RevertEffect.of(earlier.take(key), current.take(key), scope.getOnlyDeleted());
        if (effect != RevertEffect.NONE) {
          items.add(new RevertPreview.RevertedKey(key, effect.text()));
          keyBytes += key.length;
        }
      }
      // Only after a chunk, so that each page makes progress however slow its reads are.
      isLate = nanoTime() - endNanos >= 0;
      return fill();
    }
  }
}
