package io.quorate.system.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which slow and long tests CI selects. */
final class SelectionTest {
  private static final String TESTS =
      """
      30 io.quorate.a.FirstIT system-test Long
      30 io.quorate.a.SecondIT system-test Long
      80 io.quorate.b.LongestIT system-test Long
      30 io.quorate.ui.PageIT system-test Slow
      30 io.quorate.c.StoreTest#method storage-node Slow""";

  @TempDir Path registry;

  @Test
  void touchedTestsComeFirstAndTheRotationKeepsItsShare() throws Exception {
    String changed = "admin-ui/page.js\nstorage-node/src/test/java/io/quorate/c/StoreTest.java";
    assertThat(share(0, changed)).containsExactly("StoreTest#method", "PageIT", "FirstIT");
  }

  @Test
  void consecutiveSeedsReachEveryTestWhateverHasChanged() throws Exception {
    List<String> selected = new ArrayList<>();
    for (int seed = 100; seed < 105; seed++) {
      selected.addAll(share(seed, "admin-ui/page.js"));
    }
    assertThat(selected)
        .containsOnly("FirstIT", "SecondIT", "LongestIT", "PageIT", "StoreTest#method");
  }

  /** A marked test that the script does not find would never run in CI. */
  @Test
  void everyMarkedTestIsFound() throws Exception {
    List<String> marks = lines("grep -rhE '^ *@(Slow|Long)Test' */src/test/java */*/src/test/java");
    assertThat(lines("marked_tests 'Slow|Long'"))
        .isNotEmpty()
        .hasSameSizeAs(marks)
        .doesNotHaveDuplicates();
  }

  @Test
  void aDurationMayHaveAnUnderscore() throws Exception {
    assertThat(lines("marked_tests Long"))
        .filteredOn(line -> line.contains(".SimulatedTransactionsTest#"))
        .singleElement()
        .asString()
        .startsWith("1800 ");
  }

  private List<String> share(int seed, String changed) throws Exception {
    return lines("schedule 100 %s '%s' <<<'%s' | expected_tests".formatted(seed, changed, TESTS))
        .stream()
        .map(line -> line.replaceAll(".*\\.| .*", ""))
        .toList();
  }

  private List<String> lines(String code) throws Exception {
    return new ScriptRuns(registry)
        .run(". system-test/scripts/selection.sh; " + code)
        .orFail()
        .out()
        .lines()
        .toList();
  }
}
