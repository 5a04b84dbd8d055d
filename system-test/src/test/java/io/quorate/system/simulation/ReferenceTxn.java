package io.quorate.system.simulation;

import static io.quorate.system.simulation.ReferenceState.text;

import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.RangeDigest;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.TxnStep;
import io.quorate.system.simulation.ReferenceState.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reference model's evaluation of a transaction, or of one group's part of it, on the keys as
 * they were before. Simulated clients never use a key again in the branch that has written it.
 */
final class ReferenceTxn {
  /**
   * A change of a key; without a value, its deletion.
   *
   * @param isOfTtl whether only the TTL changes, so that the key keeps its lease
   */
  record Write(@Nullable String value, Lifetime lifetime, boolean isOfTtl) {
    Write(@Nullable String value, Lifetime lifetime) {
      this(value, lifetime, false);
    }
  }

  private static final Write DELETION = new Write(null, Lifetime.FOREVER);

  private final NavigableMap<String, Row> rows;
  private final BiPredicate<String, Long> mayHaveLease;
  private final Set<String> read = new TreeSet<>();
  private final Map<String, Write> writes = new TreeMap<>();
  private final List<String> results = new ArrayList<>();

  ReferenceTxn(NavigableMap<String, Row> rows, BiPredicate<String, Long> mayHaveLease) {
    this.rows = rows;
    this.mayHaveLease = mayHaveLease;
  }

  /** The keys that it has read so far. */
  Set<String> read() {
    return read;
  }

  /** The changes of the last branch that was run. */
  Map<String, Write> writes() {
    return writes;
  }

  /** The results of the last branch that was run, in the form of {@link #shown(StepResult)}. */
  List<String> results() {
    return results;
  }

  boolean holds(Compare compare) {
    if (compare instanceof Compare.OfKeys keys) {
      return compare.relation().holds(Long.compare(sum(keys), keys.number()));
    } else if (compare instanceof Compare.OfCounter counter) {
      return compare.relation().holds(Long.compare(counter(compare.key()), counter.number()));
    }
    Row row = get(compare.key());
    long modRevision = row == null ? 0 : row.mod();
    return compare
        .relation()
        .holds(Long.compare(modRevision, ((Compare.OfNumber) compare).number()));
  }

  /** What a participant votes on its comparisons. It only adds up those of ranges. */
  TxnVote.Builder vote(List<Compare> compares) {
    TxnVote.Builder vote = TxnVote.newBuilder();
    for (Compare compare : compares) {
      if (compare instanceof Compare.OfKeys keys) {
        vote.addSums(sum(keys));
      } else if (!holds(compare)) {
        return vote.setComparisonFailed(true);
      }
    }
    return vote;
  }

  private long sum(Compare.OfKeys keys) {
    return range(keys.key(), keys.end()).stream()
        .mapToLong(row ->
            keys.sum() == Compare.Sum.COUNT
                ? 1
                : RangeDigest.of(SimulatedKeys.bytes(row.key()), row.mod()))
        .sum();
  }

  /** Runs a branch, and returns whether no step has failed. */
  boolean run(List<TxnStep> steps) {
    writes.clear();
    results.clear();
    for (TxnStep step : steps) {
      if (fails(step)) {
        return false;
      }
      results.add(result(step));
    }
    return true;
  }

  /** The only error with which a simulated client's step can fail. */
  static ErrorCode errorOf(TxnStep step) {
    return step instanceof TxnStep.Expire ? ErrorCode.NOT_FOUND : ErrorCode.LEASE_NOT_FOUND;
  }

  private boolean fails(TxnStep step) {
    return step instanceof TxnStep.Fail
        || (step instanceof TxnStep.Expire expire && get(expire.key()) == null)
        || (step instanceof TxnStep.Put put
            && put.lifetime().leaseId() != 0
            && !mayHaveLease.test(text(put.key()), put.lifetime().leaseId()));
  }

  private String result(TxnStep step) {
    return switch (step) {
      case TxnStep.Get get -> "got " + shown(Stream.ofNullable(get(get.key())).toList());
      case TxnStep.Put put -> {
        read.add(text(put.key()));
        writes.put(text(put.key()), new Write(text(put.value()), put.lifetime()));
        yield "written";
      }
      case TxnStep.Expire expire -> {
        Row row = Objects.requireNonNull(get(expire.key()));
        writes.put(row.key(), new Write(row.value(), Lifetime.ofTtl(expire.ttlMs()), true));
        yield "written";
      }
      case TxnStep.Increment increment -> {
        long count = counter(increment.key()) + increment.by();
        writes.put(text(increment.key()), new Write(Long.toString(count), Lifetime.FOREVER));
        yield "counted " + count;
      }
      case TxnStep.Delete delete -> delete(Stream.ofNullable(get(delete.key())).toList());
      case TxnStep.DeleteRange range -> delete(range(range.start(), range.end()));
      case TxnStep.Range range -> {
        List<Row> found = range(range.query().start(), range.query().end());
        if (range.query().descending()) {
          Collections.reverse(found);
        }
        int limit = Math.min(range.query().limit(), found.size());
        yield "rows "
            + found.size()
            + " "
            + (limit < found.size())
            + " "
            + shown(found.subList(0, limit));
      }
      default -> "of another group";
    };
  }

  private String delete(List<Row> found) {
    found.forEach(row -> writes.put(row.key(), DELETION));
    return "deleted " + found.size();
  }

  private long counter(byte[] key) {
    Row row = get(key);
    return row == null ? 0 : Long.parseLong(String.valueOf(row.value()));
  }

  private @Nullable Row get(byte[] key) {
    read.add(text(key));
    return rows.get(text(key));
  }

  private List<Row> range(byte[] start, byte[] end) {
    Map<String, Row> found = rows.subMap(text(start), text(end));
    read.addAll(found.keySet());
    return new ArrayList<>(found.values());
  }

  /** A result of the product, as far as it does not depend on the revision of its own writes. */
  static String shown(StepResult result) {
    return switch (result) {
      case StepResult.Got got ->
          "got " + shown(Stream.ofNullable(got.entry()).map(ReferenceTxn::row).toList());
      case StepResult.Counted counted -> "counted " + counted.value();
      case StepResult.Deleted deleted -> "deleted " + deleted.count();
      case StepResult.Rows found ->
          "rows "
              + found.count()
              + " "
              + found.more()
              + " "
              + shown(found.entries().stream().map(ReferenceTxn::row).toList());
      default -> result instanceof StepResult.Written ? "written" : result.toString();
    };
  }

  private static List<String> shown(List<Row> found) {
    return found.stream().map(row -> row.key() + "=" + row.value() + "@" + row.mod()).toList();
  }

  private static Row row(Entry entry) {
    return new Row(text(entry.key()), text(entry.value()), entry.modRevision(), 0, 0);
  }
}
