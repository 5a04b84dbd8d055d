package io.quorate.system.bench.age;

import java.util.List;
import java.util.stream.IntStream;

/**
 * One kind of use. Each slice does the same work, checks the responses, and leaves as much live
 * data as it found.
 */
record AgeLoad(String title, Slice slice) {
  interface Slice {
    Work run() throws Exception;
  }

  /**
   * What a slice has done.
   *
   * @param changes the keys that were written, were deleted or have expired
   */
  record Work(int operations, int changes) {}

  static void expect(String what, Object actual, Object expected) {
    if (!actual.equals(expected)) {
      throw new AssertionError(what + ": expected " + expected + ", but got " + actual);
    }
  }

  /** A key that sorts by its number. */
  static String key(String prefix, int number) {
    return prefix + (1_000_000_000 + number);
  }

  static List<String> keys(String prefix, int first, int count) {
    return IntStream.range(first, first + count).mapToObj(number -> key(prefix, number)).toList();
  }
}
