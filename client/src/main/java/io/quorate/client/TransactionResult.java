package io.quorate.client;

import io.quorate.proto.op.RangeDigest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a transaction, with one entry for each operation of the branch that ran, in order.
 *
 * @param succeeded whether all comparisons held
 * @param revision the revision of the writes, or of the reads if nothing was written. A transaction
 *     over several groups has a revision in each, so take a key's mod revision from its result.
 * @param transactionId of a transaction over several groups, else 0; its watch events have it if it
 *     changed keys in several groups
 */
public record TransactionResult(
    boolean succeeded, long revision, List<Step> results, long transactionId) {

  /** The result of one operation. */
  public sealed interface Step permits Got, Wrote, Deleted, Counted, Rows {}

  /** The result of a get; empty if the key is absent. */
  public record Got(Optional<KeyValue> item) implements Step {}

  /** The result of a put, an append, an expire or a persist. */
  public record Wrote(WriteResult write) implements Step {}

  /** The result of a delete or a range delete: the number of keys deleted. */
  public record Deleted(long count) implements Step {}

  /**
   * The result of a range.
   *
   * @param count all keys in the range, whatever the limit
   * @param more whether the limit has left keys out
   */
  public record Rows(List<KeyValue> items, long count, boolean more) implements Step {
    public Rows {
      items = List.copyOf(items);
    }

    /**
     * The range's digest for {@link Comparisons#digest(String, long)}; empty unless all its keys
     * were returned.
     */
    public OptionalLong digest() {
      return items.size() == count ? OptionalLong.of(digestOf(items)) : OptionalLong.empty();
    }

    static long digestOf(List<KeyValue> items) {
      return items.stream().mapToLong(item -> RangeDigest.of(item.key(), item.modRevision())).sum();
    }
  }

  public TransactionResult {
    results = List.copyOf(results);
  }

  /** Returns the result of the get at the index. */
  public Optional<KeyValue> got(int index) {
    return step(index, Got.class).item();
  }

  /** Returns the result of the put or append at the index. */
  public WriteResult wrote(int index) {
    return step(index, Wrote.class).write();
  }

  /** Returns the number of keys that the delete at the index removed. */
  public long deleted(int index) {
    return step(index, Deleted.class).count();
  }

  /** Returns the result of the increment at the index. */
  public Counted counted(int index) {
    return step(index, Counted.class);
  }

  /** Returns the result of the range at the index. */
  public Rows rows(int index) {
    return step(index, Rows.class);
  }

  private <T extends Step> T step(int index, Class<T> type) {
    Step step = results.get(index);
    if (!type.isInstance(step)) {
      throw new IllegalStateException(
          "result %s of the %s branch is %s"
              .formatted(index, succeeded ? "success" : "failure", step));
    }
    return type.cast(step);
  }
}
