package io.quorate.cli.push;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.client.Comparisons;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.Operations;
import io.quorate.client.Transaction;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Commits the transactions of a plan, each only if its keys are as in the preview. Not thread-safe.
 */
final class PushWriter {
  private final Kv kv;
  private final PushPlan plan;
  private int applied;
  private boolean isUncertain;

  PushWriter(Kv kv, PushPlan plan) {
    this.kv = kv;
    this.plan = plan;
  }

  void commit(List<PushChange> changes) {
    PushChange first = changes.get(0);
    try {
      if (first.requestBytes() > PushPlan.MAX_TRANSACTION_BYTES) {
        // JSON needs six bytes for a control character. The plan gives such a value its own
        // request.
        kv.put(
            first.key(),
            Objects.requireNonNull(first.value()),
            first.revision() == 0
                ? Condition.ABSENT
                : new Condition.Revisions(new long[] {first.revision()}));
      } else if (!kv.commit(transaction(changes)).succeeded()) {
        throw CliException.conflict(
            "another client has changed the keys since the preview; run the command again to see the new differences");
      }
    } catch (QuorateException e) {
      if (ExitCode.of(e.code()) != ExitCode.TIMEOUT && e.code() != ErrorCode.INTERNAL) {
        throw e;
      }
      // The client has already retried with an idempotency key, so only the keys can show the
      // outcome.
      isUncertain = true;
      if (!changes.stream().allMatch(this::isStored)) {
        throw e;
      }
      isUncertain = false;
    }
    applied += changes.size();
  }

  private Transaction transaction(List<PushChange> changes) {
    Comparisons unchanged = Transaction.when();
    // A digest visits the whole prefix, so comparing it in each transaction would take quadratic
    // time.
    OptionalLong digest = applied == 0 ? plan.digest() : OptionalLong.empty();
    if (digest.isPresent()) {
      unchanged.digest(plan.desired().prefix(), digest.getAsLong());
    } else {
      changes.forEach(
          change -> unchanged.modRevision(change.key(), Relation.EQUAL, change.revision()));
    }
    Operations writes = unchanged.then();
    for (PushChange change : changes) {
      byte[] value = change.value();
      if (value == null) {
        writes.delete(change.key());
      } else {
        writes.put(change.key(), value);
      }
    }
    return writes.build();
  }

  private boolean isStored(PushChange change) {
    return Arrays.equals(
        change.value(), kv.get(change.key()).map(KeyValue::requireValue).orElse(null));
  }

  /** The number of changes that are certainly applied. */
  int applied() {
    return applied;
  }

  /** Whether the last transaction has an unknown outcome. */
  boolean isUncertain() {
    return isUncertain;
  }
}
