package io.quorate.system.bench.age;

/**
 * The size of a run.
 *
 * @param rounds in each tenth; a round has one slice of each load
 * @param divisor of the operations in a slice
 */
public record Scale(int warmUpRounds, int rounds, int divisor) {
  public static final Scale FULL = new Scale(10, 5, 1);
  public static final Scale QUICK = new Scale(1, 1, 20);

  int of(int operations) {
    return Math.max(1, operations / divisor);
  }
}
