package io.quorate.gateway.etcd;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes the keys of a range that were last written at or before a revision, one page at a time.
 *
 * <p>Each step is a transaction that compares the mod revisions of its keys. So a step deletes no
 * later write, even if it is applied long after its request has failed. If the comparison fails,
 * the step is halved until the keys that were written stand alone. On its event loop only.
 */
final class SteppedDeletion {
  /** The tenant's keys. */
  interface Store {
    /** Reads as many of a range's first rows as one step may delete, at the current revision. */
    Future<ReadResult.Page> read(KeyRange range);

    Future<Outcome.Committed> commit(Txn step);
  }

  private final Store store;
  private final long revision;
  private final boolean keepsRows;
  private final List<Entry> rows = new ArrayList<>();
  private KeyRange rest;
  private long deleted;

  /**
   * Prepares a deletion.
   *
   * @param keepsRows whether {@link #rows} is needed
   */
  SteppedDeletion(Store store, KeyRange range, long revision, boolean keepsRows) {
    this.store = store;
    this.rest = range;
    this.revision = revision;
    this.keepsRows = keepsRows;
  }

  Future<Void> run() {
    return Loops.whileTrue(() -> store.read(rest).compose(this::deletePage));
  }

  /** How many keys are known to be deleted. */
  long deleted() {
    return deleted;
  }

  /** The deleted rows, in key order. */
  List<Entry> rows() {
    return rows;
  }

  private Future<Boolean> deletePage(ReadResult.Page page) {
    if (page.more()) {
      rest = new KeyRange(endOf(page.entries()), rest.end());
    }
    return delete(page.entries().stream().filter(row -> row.modRevision() <= revision).toList())
        .map(page.more());
  }

  private Future<Void> delete(List<Entry> part) {
    if (part.isEmpty()) {
      return Future.succeededFuture();
    }
    return store
        .commit(step(part))
        .compose(outcome -> {
          if (outcome.succeeded()) {
            deleted += ((StepResult.Deleted) outcome.results().get(0)).count();
            rows.addAll(keepsRows ? part : List.of());
          } else if (part.size() > 1) {
            int half = part.size() / 2;
            return delete(part.subList(0, half))
                .compose(first -> delete(part.subList(half, part.size())));
          }
          return Future.succeededFuture();
        });
  }

  private Txn step(List<Entry> part) {
    byte[] start = part.get(0).key();
    byte[] end = endOf(part);
    Compare isOld =
        new Compare.OfRange(
            new Compare.OfNumber(
                start, Compare.Field.MOD_REVISION, Compare.Relation.LESS_OR_EQUAL, revision),
            end);
    // A row that another request has deleted meanwhile must not be returned by this one too.
    Compare isComplete =
        new Compare.OfKeys(start, end, Compare.Sum.COUNT, Compare.Relation.EQUAL, part.size());
    return new Txn(
        keepsRows ? List.of(isOld, isComplete) : List.of(isOld),
        List.of(new TxnStep.DeleteRange(start, end)),
        List.of());
  }

  private static byte[] endOf(List<Entry> rows) {
    return Keys.successor(rows.get(rows.size() - 1).key());
  }
}
