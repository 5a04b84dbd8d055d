package io.quorate.cli.bench.workload;

/**
 * The operations, keys and values of a load test, independent of the protocol.
 *
 * @param keys the number of keys that are stored before the test
 * @param firstInsert the number of the first key that an insert writes
 * @param withRequestIds whether each write has an idempotency key
 */
public record Workload(
    Mix mix,
    Distribution distribution,
    long keys,
    KeySpace keySpace,
    int valueBytes,
    long seed,
    long firstInsert,
    boolean withRequestIds) {

  public Workload {
    if (keys < 1 || keys > KeySpace.MAX_KEYS) {
      throw new IllegalArgumentException("keys: " + keys);
    }
  }

  public Workload(
      Mix mix, Distribution distribution, long keys, KeySpace keySpace, int valueBytes, long seed) {
    this(mix, distribution, keys, keySpace, valueBytes, seed, keys, false);
  }

  public Workload withRequestIds(boolean wanted) {
    return new Workload(mix, distribution, keys, keySpace, valueBytes, seed, firstInsert, wanted);
  }

  public ValuePool values() {
    return new ValuePool(valueBytes, seed);
  }

  /** The operations of one of several loops. */
  public OperationStream stream(int share, int shares) {
    return new OperationStream(this, share, shares);
  }
}
