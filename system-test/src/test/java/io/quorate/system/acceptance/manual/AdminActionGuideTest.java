package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The guide to a new admin action shows code that is there. */
final class AdminActionGuideTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern PIECE =
      Pattern.compile("in `([^`]+\\.java)`:\\n\\n```java\\n(.*?)```", Pattern.DOTALL);

  @Test
  void eachPieceStandsInTheFileThatItNames() throws IOException {
    String guide = Files.readString(ROOT.resolve("docs/internals/CONTRIBUTING.md"));
    int pieces = 0;
    for (Matcher found = PIECE.matcher(guide); found.find(); pieces++) {
      String source = Files.readString(ROOT.resolve(found.group(1)));
      assertThat(onOneLine(source)).as(found.group(1)).contains(onOneLine(found.group(2)));
    }
    assertThat(pieces).isEqualTo(4);
  }

  private static String onOneLine(String code) {
    return code.strip().replaceAll("\\s+", " ");
  }
}
