package io.quorate.system.harness;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The share of a long test's cases that one run has. {@code -Dpart=2 -Dparts=3} selects the second
 * of three parts. By default, a run has all cases.
 */
public record Part(int number, int count) {
  public static final Part WHOLE = new Part(1, 1);

  public Part {
    if (number < 1 || number > count) {
      throw new IllegalArgumentException("there is no part " + number + " of " + count);
    }
  }

  public static Part selected() {
    return new Part(Integer.getInteger("part", 1), Integer.getInteger("parts", 1));
  }

  /** Deals the cases out in turn, so that similar ones are spread over the parts. */
  public <T> List<T> of(List<T> cases) {
    requireEnough(cases.size());
    return IntStream.iterate(number - 1, i -> i < cases.size(), i -> i + count)
        .mapToObj(cases::get)
        .toList();
  }

  /**
   * Returns consecutive seeds, because a simulation chooses its features by a seed's remainders.
   */
  public List<Long> ofSeeds(long first, long seeds) {
    requireEnough(seeds);
    return LongStream.range(first + seeds * (number - 1) / count, first + seeds * number / count)
        .boxed()
        .toList();
  }

  private void requireEnough(long cases) {
    if (cases < count) {
      throw new IllegalArgumentException(cases + " cases can't fill " + count + " parts");
    }
  }
}
