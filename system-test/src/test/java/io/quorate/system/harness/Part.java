package io.quorate.system.harness;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The share of a long test's cases that one run has. {@code -Dpart=2 -Dparts=3} selects every third
 * case, beginning with the second. By default, a run has all cases.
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

  public <T> List<T> of(List<T> cases) {
    if (cases.size() < count) {
      throw new IllegalArgumentException(cases.size() + " cases can't fill " + count + " parts");
    }
    return IntStream.iterate(number - 1, i -> i < cases.size(), i -> i + count)
        .mapToObj(cases::get)
        .toList();
  }

  public List<Long> ofSeeds(long first, long seeds) {
    return of(LongStream.range(first, first + seeds).boxed().toList());
  }
}
