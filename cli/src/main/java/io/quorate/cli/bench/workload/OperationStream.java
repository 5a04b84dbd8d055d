package io.quorate.cli.bench.workload;

import java.util.SplittableRandom;
import java.util.function.ToLongFunction;

/**
 * Generates the operations of one load loop, deterministically from the seed. Loops partition the
 * keys to insert by key number modulo the number of loops. Not thread-safe.
 */
public final class OperationStream {
  private final Mix mix;
  private final ToLongFunction<SplittableRandom> keys;
  private final ValuePool values;
  private final SplittableRandom random;
  private final int shares;
  private long nextInsert;

  OperationStream(Workload workload, int share, int shares) {
    this.mix = workload.mix();
    this.keys = workload.distribution().over(workload.keys());
    this.values = workload.values();
    this.random = new SplittableRandom(workload.seed() + 31L * share);
    this.shares = shares;
    this.nextInsert = workload.firstInsert() + share;
  }

  public void next(LoadOperation operation) {
    operation.kind = mix.pick(random);
    if (operation.kind == OperationKind.INSERT) {
      operation.key = nextInsert % KeySpace.MAX_KEYS;
      nextInsert += shares;
    } else {
      operation.key = keys.applyAsLong(random);
    }
    operation.valueAt = operation.kind.writes() ? values.pick(random) : 0;
  }
}
