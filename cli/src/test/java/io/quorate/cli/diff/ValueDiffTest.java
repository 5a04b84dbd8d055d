package io.quorate.cli.diff;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValueDiffTest {
  private static String diff(String before, String after) {
    return ValueDiff.of(before.getBytes(UTF_8), after.getBytes(UTF_8), true);
  }

  private static String lines(IntStream numbers) {
    return numbers.mapToObj(number -> "line " + number + "\n").collect(Collectors.joining());
  }

  /** Applies a diff, and checks its line numbers and context. */
  private static String patch(String before, String diff) {
    List<String> old = before.lines().toList();
    List<String> result = new ArrayList<>();
    int at = 0;
    for (String line : diff.lines().toList()) {
      if (line.startsWith("@@")) {
        int first = Math.max(0, Integer.parseInt(line.substring(4, line.indexOf(','))) - 1);
        result.addAll(old.subList(at, first));
        at = first;
        continue;
      }
      if (line.charAt(0) != '+') {
        assertThat(line.substring(1)).isEqualTo(old.get(at++));
      }
      if (line.charAt(0) != '-') {
        result.add(line.substring(1));
      }
    }
    result.addAll(old.subList(at, old.size()));
    return result.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  @Test
  void aDiffTurnsTheOldTextIntoTheNewOne() {
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      int[] base = random.ints(i == 0 ? 5_000 : random.nextInt(40), 0, 5).toArray();
      String before = lines(IntStream.of(base).filter(line -> random.nextInt(10) > 0));
      String after = lines(IntStream.of(base).filter(line -> random.nextInt(10) > 0));
      assertThat(patch(before, diff(before, after))).isEqualTo(after);
    }
  }

  @Test
  void distantChangesHaveHunksOfTheirOwn() {
    String after = lines(IntStream.rangeClosed(1, 20).filter(line -> line != 2 && line != 15));

    assertThat(
            diff(lines(IntStream.rangeClosed(1, 20)), after)
                .lines()
                .filter(line -> !line.startsWith(" ")))
        .containsExactly("@@ -1,5 +1,4 @@", "-line 2", "@@ -12,7 +11,6 @@", "-line 15");
  }

  @Test
  void jsonIsIndentedWithoutHidingADifference() {
    assertThat(diff("{\"a\":1,\"b\":1.0}", "{\"a\":1,\"b\":1.00}"))
        .contains("\n-  \"b\" : 1.0\n+  \"b\" : 1.00\n");
    assertThat(diff("{\"a\":1}", "{\"a\": 1}")).contains("+{\"a\": 1}\n\\ No newline");
  }

  @Test
  void binaryValuesAreNotPrinted() {
    assertThat(ValueDiff.of(new byte[] {-1}, new byte[0], true))
        .isEqualTo("The binary values differ: 1 and 0 bytes.\n");
  }

  @Test
  void aTextWithTooManyChangesIsReplacedBetweenItsEqualEnds() {
    String before = lines(IntStream.range(0, 3_000));
    String after = lines(IntStream.range(0, 3_000).map(i -> i < 10 || i > 2_900 ? i : -i));
    String diff = diff(before, after);
    assertThat(diff).startsWith("@@ -8,");
    assertThat(patch(before, diff)).isEqualTo(after);
  }

  @Test
  void anEmptyTextBeginsAtLineZero() {
    assertThat(diff("", "a\n")).isEqualTo("@@ -0,0 +1,1 @@\n+a\n");
  }
}
