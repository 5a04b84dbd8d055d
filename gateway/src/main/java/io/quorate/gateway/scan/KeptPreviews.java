package io.quorate.gateway.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.RevertPreview;
import io.quorate.client.admin.RevertPreview.RevertedKey;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.internal.v1.KeptTarget;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.kv.RevertEffect;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The reads of a revert whose state is derived from kept versions. Used on one event loop. */
record KeptPreviews(Dispatcher dispatcher, TenantMeters meters, long timeoutNanos) {
  private static final int FETCH_KEYS = 1_000;
  private static final int PAGE_BYTES = 512 << 10;
  private static final int NAMED_KEYS = 10;
  private static final String UNCOVERED =
      "no version rule has covered all of these keys since that time, so deleted keys may be missing without a trace";

  private static final String LOST =
      "the kept versions don't reach back across a purge, a restore, a recovery or an upgrade since that time, so deleted keys may be missing without a trace";

  /** Whether a rule keeps the versions of some key of a scope. */
  boolean hasRule(RevertScope scope) {
    VersionRules rules = rules(scope, Long.MAX_VALUE);
    return RevertWorks.parts(scope).stream()
        .anyMatch(
            part -> part.getOneKey() ? coversAll(part) : rules.keepsAny(RevertWorks.start(part)));
  }

  boolean coversAll(RevertScope scope) {
    return dispatcher.routing().table().hasLastingUndo()
        && keepsAll(rules(scope, Long.MAX_VALUE), scope);
  }

  private static boolean keepsAll(VersionRules rules, RevertScope scope) {
    return RevertWorks.parts(scope).stream()
        .allMatch(part ->
            part.getOneKey()
                ? rules.versionsOf(RevertWorks.start(part), 0) > 0
                : rules.keepsAll(RevertWorks.start(part)));
  }

  private VersionRules rules(RevertScope scope, long sinceMs) {
    return dispatcher.routing().table().rulesSince(scope.getTenantId(), sinceMs);
  }

  /** Adds the current revisions, whose kept versions are read, to a scope. */
  Future<RevertScope> resolve(RevertScope scope, long beforeMs, Scanner.Budget budget) {
    Scanner current =
        Scanner.begin(
            dispatcher,
            scope.getTenantId(),
            new ScanRange(RevertWorks.start(scope), RevertWorks.end(scope), true, false),
            false);
    KeptTarget target = target(scope, beforeMs);
    return current
        .next(budget)
        .map(first ->
            scope.toBuilder()
                .putAllTarget(current.revisions())
                .putAllReplaced(current.revisions())
                .setAsOfMs(beforeMs - 1)
                .setKept(target)
                .build());
  }

  KeptTarget target(RevertScope scope, long beforeMs) {
    VersionRules rules = rules(scope, beforeMs);
    return KeptTarget.newBuilder()
        .setBeforeMs(beforeMs)
        .addAllLosses(dispatcher.routing().table().lossesSince(scope.getTenantId(), beforeMs))
        .setRules(ByteString.copyFrom(rules.write(new ByteWriter(rules.bytes())).toByteArray()))
        .build();
  }

  /** Why a revert with this preview must not start, unless it may skip keys. */
  static Optional<String> obstacle(RevertPreview page) {
    List<String> keys =
        page.items().stream()
            .filter(item -> item.effect().equals(RevertEffect.UNDECIDED))
            .limit(NAMED_KEYS + 1)
            .map(item -> PercentEncoder.visible(item.key()))
            .toList();
    List<String> reasons = new ArrayList<>();
    if (!keys.isEmpty()) {
      reasons.add(
          "the kept versions don't show the earlier state of "
              + String.join(", ", keys.subList(0, Math.min(NAMED_KEYS, keys.size())))
              + (keys.size() > NAMED_KEYS ? " and more keys" : ""));
    }
    if (page.warning() != null) {
      reasons.add(page.warning());
    }
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(", and ", reasons)
                + "; --skip-undecided (skip_undecided) reverts the other keys");
  }

  /** Lists the keys that differ or are undecided, until the page is full or its time has passed. */
  Future<RevertPreview> page(RevertScope scope, byte[] start, int limit, long endNanos) {
    return fill(scope, start, limit, endNanos, new ArrayList<>());
  }

  private Future<RevertPreview> fill(
      RevertScope scope, byte[] start, int limit, long endNanos, List<RevertedKey> items) {
    meters.more(scope.getTenantId(), 1);
    long deadlineNanos = dispatcher.timer().nanoTime() + timeoutNanos;
    return dispatcher
        .retryStale(scope.getTenantId(), deadlineNanos, () -> fetch(scope, start, deadlineNanos))
        .compose(rows -> {
          byte[] next = null;
          for (Entry row : rows) {
            // A row without an effect ends what its group has compared.
            if (row.value().length == 0 || items.size() == limit) {
              next = row.key();
              break;
            }
            items.add(new RevertedKey(row.key(), new String(row.value(), UTF_8)));
          }
          if (next != null
              && items.size() < limit
              && items.stream().mapToLong(item -> item.key().length).sum() < PAGE_BYTES
              && dispatcher.timer().nanoTime() - endNanos < 0) {
            return fill(scope, next, limit, endNanos, items);
          }

          return Future.succeededFuture(pageOf(scope, items, next));
        });
  }

  static RevertPreview pageOf(RevertScope scope, List<RevertedKey> items, byte @Nullable [] next) {
    return new RevertPreview(
        Timestamps.orNull(scope.getAsOfMs()),
        Timestamps.of(scope.getKept().getBeforeMs()),
        items,
        next,
        null,
        warning(scope));
  }

  /** A purge of only some of the keys does not hold up the revert of the others. */
  private static @Nullable String warning(RevertScope scope) {
    if (RevertWorks.showsDeletions(scope)) {
      return null;
    }
    return keepsAll(RevertWorks.rules(scope.getKept()), scope) ? LOST : UNCOVERED;
  }

  /** The next rows of all groups, in key order. */
  private Future<List<Entry>> fetch(RevertScope scope, byte[] start, long deadlineNanos) {
    ShardLayout layout =
        dispatcher
            .routing()
            .table()
            .tenant(scope.getTenantId())
            .layout(RevertWorks.start(scope), RevertWorks.end(scope))
            .at(scope.getReplacedMap());
    List<Future<ReadResult>> replies = new ArrayList<>();
    for (TenantRoute.GroupShards part : layout.groups()) {
      ReadOperation.Scan keys =
          new ReadOperation.Scan(
              scope.getTenantId(),
              part.shards(),
              layout.epoch(),
              scope.getReplacedOrThrow(part.groupId()),
              start,
              RevertWorks.end(scope),
              FETCH_KEYS,
              PAGE_BYTES / layout.groups().size(),
              true,
              false);
      ReadOperation read =
          new ReadOperation.KeptDifferences(
              keys,
              scope.getKept().getBeforeMs(),
              RevertWorks.rules(scope.getKept()),
              RevertWorks.lost(scope.getKept()),
              scope.getOnlyDeleted());
      replies.add(dispatcher.scan(part.group(), read, false, deadlineNanos));
    }
    return Future.all(replies)
        .map(all ->
            replies.stream()
                .flatMap(reply ->
                    Refusals.expect(ReadResult.Page.class, reply.result()).entries().stream())
                .sorted(Comparator.comparing(Entry::key, Arrays::compareUnsigned))
                .toList());
  }
}
