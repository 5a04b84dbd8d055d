package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The whole output that a page shows below a line {@code $ COMMAND} of a {@code console} block.
 * {@code -Ddocs.write=true} rewrites it, unless it differs only in what varies between runs.
 */
record RecordedOutput(Path page, String command) {
  static final String PROMPT = "$ ";

  private static final Pattern VARYING =
      Pattern.compile(
          String.join(
              "|",
              // Times and durations
              "\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+Z?",
              "\\b(\\d+(\\.\\d+)? ?(ms|[smhd]))+\\b",
              // Sizes, and a gateway's use of its capacity
              "[\\d.]+ ([KMGT]i)?B\\b",
              "[\\d,]+ of [\\d,]+(?= (connections|watches))",
              // Ids of backups, and other ids
              "\\d{8}-\\p{XDigit}{6}-\\d+-h\\p{XDigit}{8}",
              "\\b\\p{XDigit}{8,}\\b",
              // Ports, releases, revisions and the winners of elections
              "127\\.0\\.0\\.1:\\d+",
              "(?<=version |up, )\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?",
              "(?<=(?i:revision|etag)[\":= ]{1,3})\\d+",
              "(?<=leader )n\\d"));

  /** A slow machine leaves short gaps in the archive, and a table has a dash for none. */
  private static final Pattern GAPS = Pattern.compile("(?<=  )\\d+ \\(\\d+m?s\\)(?=  )");

  /** A delivery's progress is sampled, so a short state may not be printed. */
  private static final Pattern PROGRESS = Pattern.compile("(?m)^\\S+: (waiting|checking) .*\\n");

  /** Checks that the page has this output. */
  void assertIs(String output) throws IOException {
    String shown =
        output.lines().map(line -> line.stripTrailing() + "\n").collect(Collectors.joining());
    String text = Files.readString(page);
    MatchResult recorded = find(text);
    if (Boolean.getBoolean("docs.write") && !stable(recorded.group(1)).equals(stable(shown))) {
      String end = text.substring(recorded.end(1));
      Files.writeString(page, text.substring(0, recorded.start(1)) + shown + end);
    }
    assertThat(stable(shown))
        .as("%s in %s; to update the page, run this test with -Ddocs.write=true", command, page)
        .isEqualTo(stable(find(Files.readString(page)).group(1)));
  }

  private MatchResult find(String text) {
    String pattern = "(?ms)^" + Pattern.quote(PROMPT + command) + "\\n(.*?)^(?=\\$ |```)";
    List<MatchResult> found = Pattern.compile(pattern).matcher(text).results().toList();
    assertThat(found).as("the outputs of %s in %s", command, page).hasSize(1);
    return found.get(0);
  }

  /** The widths of a table's columns vary with their values. */
  private static String stable(String output) {
    String withoutProgress = PROGRESS.matcher(output).replaceAll("");
    String withoutGaps = GAPS.matcher(withoutProgress).replaceAll("-");
    return VARYING.matcher(withoutGaps).replaceAll("#").replaceAll(" +", " ").strip();
  }
}
