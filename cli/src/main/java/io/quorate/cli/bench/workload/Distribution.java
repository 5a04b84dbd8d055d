package io.quorate.cli.bench.workload;

import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;

/** The key distributions of a workload. */
public enum Distribution {
  /** Every key is as likely as any other. */
  UNIFORM,

  /** Few keys get most of the operations, as in YCSB. */
  ZIPFIAN;

  /** Returns a function that draws a key number, starting at 0. */
  ToLongFunction<SplittableRandom> over(long keys) {
    return this == UNIFORM ? random -> random.nextLong(keys) : new ScrambledZipfian(keys);
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
