package io.quorate.storage.data.commit;

import io.quorate.internal.v1.TxnRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Merges the results of a committed transaction's parts. Pure. */
final class TxnResults {
  private static final Comparator<Entry> BY_KEY =
      Comparator.comparing(Entry::key, Arrays::compareUnsigned);

  private TxnResults() {}

  /** The outcome of the whole transaction; OUTCOME_UNKNOWN if a group no longer has its results. */
  static Outcome merge(TxnRecord record, Outcome ofHome, Collection<Outcome> ofParticipants) {
    if (!(ofHome instanceof Outcome.Committed home)) {
      return new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);
    }
    List<StepResult> results = new ArrayList<>(home.results());
    List<Long> revisions =
        new ArrayList<>(results.stream().map(result -> revisionOf(result, home)).toList());
    for (Outcome outcome : ofParticipants) {
      if (!(outcome instanceof Outcome.Committed part)) {
        return new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);
      }
      for (int step = 0; step < results.size(); step++) {
        results.set(step, sum(results.get(step), part.results().get(step)));
        revisions.set(
            step, Math.max(revisions.get(step), revisionOf(part.results().get(step), part)));
      }
    }
    for (TxnRecord.Range range : record.getRangesList()) {
      results.set(range.getStep(), limited((StepResult.Rows) results.get(range.getStep()), range));
    }
    long revision =
        revisions.stream().filter(written -> written != 0).findFirst().orElse(home.revision());
    return new Outcome.Committed(
        record.getSucceeded(), revision, results, record.getNumber(), revisions);
  }

  private static long revisionOf(StepResult result, Outcome.Committed part) {
    return result instanceof StepResult.Written || result instanceof StepResult.Counted
        ? part.revision()
        : 0;
  }

  /** A step on one key has a result in one group, and is skipped in the others. */
  private static StepResult sum(StepResult one, StepResult other) {
    if (one instanceof StepResult.Deleted first && other instanceof StepResult.Deleted second) {
      return new StepResult.Deleted(first.count() + second.count());
    } else if (one instanceof StepResult.Rows first && other instanceof StepResult.Rows second) {
      return new StepResult.Rows(
          first.count() + second.count(),
          first.more() || second.more(),
          Stream.concat(first.entries().stream(), second.entries().stream()).toList());
    }
    return one instanceof StepResult.Nested ? other : one;
  }

  private static StepResult limited(StepResult.Rows rows, TxnRecord.Range range) {
    List<Entry> first =
        rows.entries().stream()
            .sorted(range.getDescending() ? BY_KEY.reversed() : BY_KEY)
            .limit(range.getLimit())
            .toList();
    return new StepResult.Rows(
        rows.count(), rows.more() || first.size() < rows.entries().size(), first);
  }
}
