package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A transaction: if all comparisons hold, the steps of {@code success} run, otherwise those of
 * {@code failure}. They apply atomically at one revision. All keys are in one shard.
 */
public record Txn(List<Compare> compares, List<TxnStep> success, List<TxnStep> failure) {
  private static final int OVERHEAD_BYTES = 16;
  private static final int SHOWN_SHARDS = 4;
  private static final int SHOWN_KEY_CHARACTERS = 40;

  public Txn {
    compares = List.copyOf(compares);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
    if (compares.size() > Limits.MAX_TXN_OPERATIONS
        || success.size() > Limits.MAX_TXN_OPERATIONS
        || failure.size() > Limits.MAX_TXN_OPERATIONS) {
      throw new QuorateException(
          ErrorCode.TOO_MANY_OPERATIONS,
          "a transaction has at most %s comparisons, and as many operations in each branch"
              .formatted(Limits.MAX_TXN_OPERATIONS));
    }
  }

  /** The steps of both branches. */
  public Stream<TxnStep> steps() {
    return Stream.concat(success.stream(), failure.stream());
  }

  /** Whether it can change anything. */
  public boolean writes() {
    return steps().anyMatch(step -> step.kind() != TxnStep.Kind.GET);
  }

  /** The leases that it may attach keys to. */
  public LongStream leaseIds() {
    return steps()
        .filter(TxnStep.Put.class::isInstance)
        .mapToLong(step -> ((TxnStep.Put) step).lifetime().leaseId())
        .filter(leaseId -> leaseId != 0);
  }

  /** The approximate size in bytes. */
  public int bytes() {
    int bytes = 0;
    for (Compare compare : compares) {
      int value =
          switch (compare.kind()) {
            case VALUE -> ((Compare.OfValue) compare).value().length;
            case NUMBER -> 0;
          };
      bytes += OVERHEAD_BYTES + compare.key().length + value;
    }
    return bytes + steps().mapToInt(Txn::bytes).sum();
  }

  private static int bytes(TxnStep step) {
    return OVERHEAD_BYTES
        + switch (step.kind()) {
          case GET, DELETE, INCREMENT -> ((TxnStep.OnKey) step).key().length;
          case PUT -> ((TxnStep.Put) step).key().length + ((TxnStep.Put) step).value().length;
          case APPEND ->
              ((TxnStep.Append) step).key().length + ((TxnStep.Append) step).suffix().length;
          case DELETE_RANGE ->
              ((TxnStep.DeleteRange) step).start().length
                  + ((TxnStep.DeleteRange) step).end().length;
        };
  }

  /**
   * The shard that holds all its keys.
   *
   * @param shards how many shards the tenant has
   * @throws QuorateException CROSS_SHARD_TXN when there are several, INVALID_ARGUMENT when there is
   *     no key
   */
  public int shard(int shards) {
    Map<Integer, byte[]> keyOfShard = new LinkedHashMap<>();
    for (Compare compare : compares) {
      keyOfShard.putIfAbsent(Shards.shardOf(compare.key(), shards), compare.key());
    }
    steps().forEach(step -> note(keyOfShard, step, shards));
    if (keyOfShard.isEmpty()) {
      throw QuorateException.invalid("a transaction needs a comparison or an operation");
    }
    if (keyOfShard.size() > 1) {
      throw new QuorateException(
          ErrorCode.CROSS_SHARD_TXN,
          "the keys of a transaction must be in one shard, but are in several: "
              + keyOfShard.entrySet().stream()
                  .limit(SHOWN_SHARDS)
                  .map(entry -> shown(entry.getValue()) + " in shard " + entry.getKey())
                  .collect(Collectors.joining(", "))
              + (keyOfShard.size() > SHOWN_SHARDS ? ", …" : "")
              + ". Keys with the same {tag} share a shard");
    }
    return keyOfShard.keySet().iterator().next();
  }

  private static void note(Map<Integer, byte[]> keyOfShard, TxnStep step, int shards) {
    switch (step.kind()) {
      case GET, PUT, DELETE, INCREMENT, APPEND -> {
        byte[] key = ((TxnStep.OnKey) step).key();
        keyOfShard.putIfAbsent(Shards.shardOf(key, shards), key);
      }
      case DELETE_RANGE -> {
        TxnStep.DeleteRange range = (TxnStep.DeleteRange) step;
        int shard = Shards.shardOfRange(range.start(), range.end(), shards);
        if (shard < 0) {
          throw new QuorateException(
              ErrorCode.CROSS_SHARD_TXN,
              "a range in a transaction must be in one shard: its bounds need a common {tag}");
        }
        keyOfShard.putIfAbsent(shard, range.start());
      }
    }
  }

  private static String shown(byte[] key) {
    String text = new String(key, StandardCharsets.UTF_8);
    return text.length() <= SHOWN_KEY_CHARACTERS
        ? '"' + text + '"'
        : '"' + text.substring(0, SHOWN_KEY_CHARACTERS) + "…\"";
  }
}
