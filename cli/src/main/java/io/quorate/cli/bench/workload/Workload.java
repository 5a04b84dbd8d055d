package io.quorate.cli.bench.workload;

/**
 * The operations, keys and values of a load test, independent of the protocol.
 *
 * @param keys stored before the load begins
 * @param firstInsert the number of the first key that an insert writes
 * @param withRequestIds whether each write has an id, under which a server does it once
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

  /** Writes each of the keys once, in order, when it is run for as many operations. */
  public Workload filling() {
    return new Workload(
        Mix.INSERTS, Distribution.UNIFORM, keys, keySpace, valueBytes, seed, 0, withRequestIds);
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
