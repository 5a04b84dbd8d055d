package io.quorate.storage.data.apply.txn;

import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.RangeDigest;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.RangeSelection;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons and reads of one transaction. Comparisons see the state before it, and reads see
 * the steps before them. On the apply thread.
 *
 * @param stampMs the group's time
 */
record TxnReads(TxnOverlay overlay, TxnBudget budget, long stampMs) {

  boolean holds(Compare compare) throws StepRejected {
    if (compare instanceof Compare.OfKeys keys) {
      return keys.holdsFor(sum(keys));
    }
    if (compare instanceof Compare.OfNumber of && of.field() == Compare.Field.UNTOUCHED_SINCE) {
      return of.relation()
          .holds(overlay.hasChangedAfter(overlay.storeKey(of.key()), of.number()) ? 1 : 0);
    }
    if (!(compare instanceof Compare.OfRange range)) {
      return holds(compare, overlay.before(overlay.storeKey(compare.key())));
    }
    List<byte[]> storeKeys = overlay.keysBefore(range.key(), range.end(), budget.keysToFetch());
    budget.visits(storeKeys, 0);
    for (byte[] storeKey : storeKeys) {
      if (!holds(range.each(), visited(overlay.before(storeKey)))) {
        return false;
      }
    }
    return !storeKeys.isEmpty() || holds(range.each(), null);
  }

  /** The sum that a comparison's range has in this group. */
  long sum(Compare.OfKeys compare) throws StepRejected {
    budget.visitsShards(overlay.shardsOf(compare.key(), compare.end()));
    List<byte[]> storeKeys = overlay.keysBefore(compare.key(), compare.end(), budget.keysToFetch());
    budget.visits(storeKeys, 0);
    if (compare.sum() == Compare.Sum.COUNT) {
      return storeKeys.size();
    }
    long digest = 0;
    for (byte[] storeKey : storeKeys) {
      digest +=
          RangeDigest.of(
              StoreKeys.keyOf(storeKey), visited(overlay.before(storeKey)).visibleRevision());
    }
    return digest;
  }

  private static boolean holds(Compare compare, @Nullable Version present) {
    if (compare instanceof Compare.OfCounter of) {
      return holdsForCounter(of, present);
    }
    if (compare instanceof Compare.OfNumber of) {
      long number = present == null ? 0 : number(present, of.field());
      return of.relation().holds(Long.compare(number, of.number()));
    }
    byte[] value = ((Compare.OfValue) compare).value();
    return present != null
        && compare.relation().holds(Arrays.compareUnsigned(present.value(), value));
  }

  private static boolean holdsForCounter(Compare.OfCounter compare, @Nullable Version present) {
    try {
      long count = present == null ? 0 : Counters.read(present.value());
      return compare.relation().holds(Long.compare(count, compare.number()));
    } catch (NumberFormatException notACounter) {
      return false;
    }
  }

  private static long number(Version version, Compare.Field field) {
    return switch (field) {
      case VERSION -> version.version();
      case CREATE_REVISION -> version.createRevision();
      case MOD_REVISION -> version.visibleRevision();
      case LEASE -> version.leaseId();
      case UNTOUCHED_SINCE -> version.modRevision();
    };
  }

  StepResult get(TxnStep.Get get) throws StepRejected {
    Version version = overlay.present(overlay.storeKey(get.key()));
    if (version == null) {
      return new StepResult.Got(null);
    }
    Entry entry = (get.withoutValue() ? version.withoutValue() : version).entry(get.key(), stampMs);
    budget.returns(entry.bytes());
    return new StepResult.Got(entry);
  }

  StepResult range(RangeQuery query) throws StepRejected {
    budget.visitsShards(overlay.shardsOf(query.start(), query.end()));
    List<byte[]> storeKeys = overlay.keys(query.start(), query.end(), budget.keysToFetch());
    budget.visits(storeKeys, overlay.changedKeys());
    List<byte[]> candidates = candidates(query, storeKeys);
    RangeSelection selection = new RangeSelection(query);
    for (byte[] storeKey : candidates) {
      selection.add(visited(overlay.present(storeKey)).entry(StoreKeys.keyOf(storeKey), stampMs));
    }
    StepResult.Rows rows = selection.result();
    budget.returns(rows.bytes());
    boolean more = rows.more() || (query.limit() > 0 && candidates.size() < storeKeys.size());
    return new StepResult.Rows(storeKeys.size(), more, rows.entries());
  }

  /** The keys whose records decide the result. */
  private static List<byte[]> candidates(RangeQuery query, List<byte[]> storeKeys) {
    if (query.limit() > 0 && (query.order() != RangeQuery.Order.KEY || query.hasFilters())) {
      return storeKeys;
    }
    int rows = Math.min(query.limit(), storeKeys.size());
    int first = query.descending() ? storeKeys.size() - rows : 0;
    return storeKeys.subList(first, first + rows);
  }

  private Version visited(@Nullable Version listed) throws StepRejected {
    if (listed == null) {
      throw new IllegalStateException("a key of a range is absent");
    }
    budget.visits(listed.value().length);
    return listed;
  }
}
