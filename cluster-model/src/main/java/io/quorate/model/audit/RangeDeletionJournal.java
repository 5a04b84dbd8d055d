package io.quorate.model.audit;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Audits deletions by prefix and the range deletions of committed transactions, in batches.
 *
 * <p>Applications commit thousands of transactions a second, also while the catalog is unavailable.
 * So a request does not wait for its line, and repeated deletions share one. Lines that are still
 * pending are lost if the process crashes. Thread-safe.
 */
public final class RangeDeletionJournal {
  private static final Logger LOG = LoggerFactory.getLogger(RangeDeletionJournal.class);

  /** A tenant's further deletions are summed up for each user and address, without range. */
  static final int MAX_PENDING_PER_TENANT = 20;

  /** Further lines omit the address, since one user can have many. */
  static final int MAX_PENDING_WITH_ADDRESS = 100;

  /** Further lines omit the user too, which takes hundreds of users. */
  static final int MAX_PENDING_WITH_USER = 1_000;

  private static final int MAX_BATCH_LINES = 200;

  private record Line(Actor actor, String action, String target, String result) {
    Line summary(Actor.Builder by) {
      return new Line(by.build(), action, "ranges", result);
    }
  }

  private record Counts(long deletions, long keys, PriorState before) {
    Counts plus(Counts other) {
      return new Counts(
          deletions + other.deletions, keys + other.keys, before.earliest(other.before));
    }
  }

  private final Function<List<AuditEvent>, Future<?>> writer;
  private final Map<Line, Counts> pending = new LinkedHashMap<>();
  private final Map<String, Integer> pendingByTenant = new HashMap<>();

  /** The batch that is being written, or is to be retried. */
  private List<AuditEvent> batch = List.of();

  private Future<?> writing = Future.succeededFuture();

  /** Creates a journal that appends to the audit log with {@code writer}. */
  public RangeDeletionJournal(Function<List<AuditEvent>, Future<?>> writer) {
    this.writer = writer;
  }

  /**
   * Notes the range deletions of a transaction that deleted any keys.
   *
   * @param actor has no request id, so that its deletions can share a line
   */
  public void committed(
      Supplier<Actor> actor, Supplier<PriorState> before, Txn txn, Outcome.Committed committed) {
    ran(actor, before, txn.branch(committed.succeeded()), committed.results());
  }

  private void ran(
      Supplier<Actor> actor,
      Supplier<PriorState> before,
      List<TxnStep> steps,
      List<StepResult> results) {
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof TxnStep.Nested nested
          && results.get(i) instanceof StepResult.Nested result) {
        ran(actor, before, nested.txn().branch(result.succeeded()), result.results());
      } else if (steps.get(i) instanceof TxnStep.DeleteRange range
          && results.get(i) instanceof StepResult.Deleted deleted
          && deleted.count() > 0) {
        KeyRange keys = new KeyRange(range.start(), range.end());
        rangeDeleted(actor.get(), keys, "ok", deleted.count(), before.get());
      }
    }
  }

  /**
   * Notes a deletion by prefix that has ended.
   *
   * @param actor has no request id, so that its deletions can share a line
   * @param result {@code ok}, or the error's code
   * @param keys how many keys are known to be deleted
   */
  public void prefixDeleted(
      Actor actor, byte[] prefix, String result, long keys, PriorState before) {
    add(new Line(actor, "kv.delete_prefix", KeyEvents.prefix(prefix), result), keys, before);
  }

  /** As {@link #prefixDeleted}, for a range. */
  public void rangeDeleted(
      Actor actor, KeyRange range, String result, long keys, PriorState before) {
    String target = KeyEvents.range(range.start(), range.end());
    add(new Line(actor, "kv.delete_range", target, result), keys, before);
  }

  /** Notes that kept versions of a key or a prefix were deleted. */
  public void purged(Actor actor, String target, String result, long versions) {
    add(new Line(actor, "kv.purge", target, result), versions, PriorState.NONE);
  }

  /** Notes a compaction of a tenant's history, which deletes no current key. */
  public void compacted(Actor actor, long revision) {
    add(new Line(actor, "kv.compact", "revision/" + revision, "ok"), 0, PriorState.NONE);
  }

  private synchronized void add(Line wanted, long keys, PriorState before) {
    String tenant = wanted.actor().getTenant();
    Line line = fitting(wanted, pendingByTenant.getOrDefault(tenant, 0));
    if (!pending.containsKey(line)) {
      pendingByTenant.merge(tenant, 1, Integer::sum);
    }
    pending.merge(line, new Counts(1, keys, before), Counts::plus);
  }

  /** The most detailed form of a line that is pending already, or for which the tenant has room. */
  private Line fitting(Line wanted, int tenantLines) {
    if (pending.containsKey(wanted) || tenantLines < MAX_PENDING_PER_TENANT) {
      return wanted;
    }
    Line withAddress = wanted.summary(wanted.actor().toBuilder());
    if (pending.containsKey(withAddress) || tenantLines < MAX_PENDING_WITH_ADDRESS) {
      return withAddress;
    }
    Line withUser = wanted.summary(wanted.actor().toBuilder().clearAddress());
    if (pending.containsKey(withUser) || tenantLines < MAX_PENDING_WITH_USER) {
      return withUser;
    }
    return wanted.summary(Actor.newBuilder().setTenant(wanted.actor().getTenant()));
  }

  /** Writes the next batch unless one is in flight. After a failure, the next call retries it. */
  public synchronized Future<?> flush() {
    if (!writing.isComplete()) {
      return writing;
    }
    if (writing.succeeded()) {
      batch = take();
    }
    if (!batch.isEmpty()) {
      boolean isRetry = writing.failed();
      writing =
          writer
              .apply(batch)
              .onFailure(error -> {
                if (!isRetry) {
                  LOG.warn(
                      "range deletions not written to the audit log, retrying error={}",
                      error.toString());
                }
              });
    }
    return writing;
  }

  /** Writes the batch in flight and then one more, for a shutdown. */
  public Future<?> close() {
    return flush().transform(first -> flush());
  }

  private List<AuditEvent> take() {
    List<AuditEvent> events = new ArrayList<>();
    Iterator<Map.Entry<Line, Counts>> lines = pending.entrySet().iterator();
    while (lines.hasNext() && events.size() < MAX_BATCH_LINES) {
      Map.Entry<Line, Counts> line = lines.next();
      Line what = line.getKey();
      Actor actor = what.actor();
      AuditEvent.Builder event =
          KeyEvents.of(actor, what.action(), what.target())
              .setResult(what.result())
              .addDetails(KeyEvents.detail("deletions", line.getValue().deletions()))
              .addDetails(KeyEvents.detail("deleted", line.getValue().keys()));
      line.getValue().before().addTo(event);
      events.add(event.build());
      pendingByTenant.computeIfPresent(
          actor.getTenant(), (tenant, count) -> count == 1 ? null : count - 1);
      lines.remove();
    }
    return events;
  }
}
