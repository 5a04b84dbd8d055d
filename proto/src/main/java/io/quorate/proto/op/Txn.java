package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A transaction: if all comparisons hold, the steps of {@code success} run, otherwise those of
 * {@code failure}. They apply atomically, at one revision in each group.
 */
public record Txn(List<Compare> compares, List<TxnStep> success, List<TxnStep> failure) {
  private static final int OVERHEAD_BYTES = 16;

  public Txn {
    compares = List.copyOf(compares);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
    if (Math.max(compares.size(), Math.max(success.size(), failure.size()))
        > Limits.MAX_WIDE_OPERATIONS) {
      throw tooMany();
    }
  }

  /** The error for a transaction that is too wide. */
  public static QuorateException tooMany() {
    return ErrorCode.TOO_MANY_OPERATIONS.error(
        "a transaction has at most %s comparisons, and as many operations in each branch; %s if it only puts and deletes keys after comparing their revisions or versions, and has no failure branch"
            .formatted(Limits.MAX_TXN_OPERATIONS, Limits.MAX_WIDE_OPERATIONS));
  }

  /** Whether it exceeds {@link Limits#MAX_TXN_OPERATIONS}, which only a plain write may. */
  public boolean isWide() {
    return Math.max(compares.size(), Math.max(success.size(), failure.size()))
        > Limits.MAX_TXN_OPERATIONS;
  }

  /** Whether it only puts and deletes keys, after comparing their numbers or one range's sum. */
  public boolean isPlainWrite() {
    return failure.isEmpty()
        && success.stream()
            .allMatch(step -> step instanceof TxnStep.Put || step instanceof TxnStep.Delete)
        && (compares.size() == 1 || compares.stream().allMatch(Compare.OfNumber.class::isInstance));
  }

  /** The steps that run if the comparisons hold, or those that run if they don't. */
  public List<TxnStep> branch(boolean succeeded) {
    return succeeded ? success : failure;
  }

  /** The steps of both branches, and those of nested transactions. */
  public Stream<TxnStep> steps() {
    return Stream.concat(success.stream(), failure.stream())
        .mapMulti((step, all) -> {
          all.accept(step);
          if (step instanceof TxnStep.Nested nested) {
            nested.txn().steps().forEach(all);
          }
        });
  }

  /** Its comparisons, and those of nested transactions. */
  public Stream<Compare> allCompares() {
    return Stream.concat(
        compares.stream(),
        steps()
            .filter(TxnStep.Nested.class::isInstance)
            .flatMap(step -> ((TxnStep.Nested) step).txn().compares().stream()));
  }

  /** The number of its comparisons and steps, with those of nested transactions. */
  public int size() {
    int size = compares.size();
    for (TxnStep step : success) {
      size += size(step);
    }
    for (TxnStep step : failure) {
      size += size(step);
    }
    return size;
  }

  private static int size(TxnStep step) {
    return step instanceof TxnStep.Nested nested ? 1 + nested.txn().size() : 1;
  }

  /** Whether it can change anything. */
  public boolean writes() {
    return steps().anyMatch(TxnStep::writes);
  }

  /** Whether its result can hold keys and values. */
  public boolean reads() {
    return steps().anyMatch(step -> step instanceof TxnStep.Get || step instanceof TxnStep.Range);
  }

  /** The leases that it may attach keys to. */
  public LongStream leaseIds() {
    return steps().mapToLong(step -> step.newLifetime().leaseId()).filter(leaseId -> leaseId != 0);
  }

  /** The approximate size in bytes. */
  public int bytes() {
    int bytes = 0;
    for (Compare compare : compares) {
      bytes += OVERHEAD_BYTES + bytes(compare);
    }
    for (TxnStep step : success) {
      bytes += OVERHEAD_BYTES + bytes(step);
    }
    for (TxnStep step : failure) {
      bytes += OVERHEAD_BYTES + bytes(step);
    }
    return bytes;
  }

  private static int bytes(Compare compare) {
    return switch (compare.kind()) {
      case VALUE -> compare.key().length + ((Compare.OfValue) compare).value().length;
      case NUMBER, COUNTER -> compare.key().length;
      case KEYS -> compare.key().length + ((Compare.OfKeys) compare).end().length;
      case RANGE ->
          bytes(((Compare.OfRange) compare).each()) + ((Compare.OfRange) compare).end().length;
    };
  }

  private static int bytes(TxnStep step) {
    return switch (step.kind()) {
      case GET, DELETE, INCREMENT, EXPIRE -> ((TxnStep.OnKey) step).key().length;
      case PUT -> ((TxnStep.Put) step).key().length + ((TxnStep.Put) step).value().length;
      case APPEND -> ((TxnStep.Append) step).key().length + ((TxnStep.Append) step).suffix().length;
      case DELETE_RANGE ->
          ((TxnStep.DeleteRange) step).start().length + ((TxnStep.DeleteRange) step).end().length;
      case RANGE ->
          ((TxnStep.Range) step).query().start().length
              + ((TxnStep.Range) step).query().end().length;
      case UPDATE -> {
        TxnStep.Update update = (TxnStep.Update) step;
        yield update.key().length + (update.value() == null ? 0 : update.value().length);
      }
      case NESTED -> ((TxnStep.Nested) step).txn().bytes();
      case FAIL -> 0;
    };
  }

  /**
   * The shards that may hold its keys. A range without a common tag touches all shards.
   *
   * @param shards how many shards the tenant has
   */
  public BitSet shards(int shards) {
    BitSet touched = new BitSet();
    if (shards == 1 && size() > 0) {
      touched.set(0);
      return touched;
    }
    noteShards(touched, shards);
    return touched;
  }

  /** Uses no streams, because each replica calls it for each transaction. */
  private void noteShards(BitSet touched, int shards) {
    for (Compare compare : compares) {
      note(touched, TxnShards.of(compare, shards), shards);
    }
    for (List<TxnStep> branch : List.of(success, failure)) {
      for (TxnStep step : branch) {
        note(touched, TxnShards.of(step, shards), shards);
        if (step instanceof TxnStep.Nested nested) {
          nested.txn().noteShards(touched, shards);
        }
      }
    }
  }

  private static void note(BitSet touched, int shard, int shards) {
    if (shard == TxnShards.ALL) {
      touched.set(0, shards);
    } else if (shard != TxnShards.NONE) {
      touched.set(shard);
    }
  }

  /**
   * The shard that holds all its keys.
   *
   * @param shards how many shards the tenant has
   * @throws QuorateException CROSS_SHARD_TXN when there are several, INVALID_ARGUMENT when there is
   *     no key
   */
  public int shard(int shards) {
    BitSet touched = shards(shards);
    if (touched.isEmpty()) {
      throw QuorateException.invalid("a transaction needs a comparison or an operation");
    } else if (touched.cardinality() > 1) {
      throw ErrorCode.CROSS_SHARD_TXN.error(
          "the keys of this transaction are in several shards, which needs all storage nodes to be upgraded; finish the upgrade, or give the keys a common {tag}");
    }
    return touched.nextSetBit(0);
  }
}
