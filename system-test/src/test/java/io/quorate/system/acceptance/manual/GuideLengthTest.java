package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guide covers one task, so it stays short. References and internals have no such limit. */
final class GuideLengthTest {
  private static final int MAX_WORDS = 2_000;
  private static final Pattern WORD = Pattern.compile("\\S+");

  @ParameterizedTest
  @ValueSource(strings = {"docs", "docs/using", "docs/operating"})
  void noGuideIsTooLong(String directory) throws IOException {
    try (Stream<Path> files = Files.list(Distribution.find().root().resolve(directory))) {
      List<Path> guides = files.filter(file -> file.toString().endsWith(".md")).toList();
      assertThat(guides).isNotEmpty();
      for (Path guide : guides) {
        assertThat(WORD.matcher(Files.readString(guide)).results().count())
            .as("the words of %s, as wc -w counts them; split it by task", guide)
            .isLessThanOrEqualTo(MAX_WORDS);
      }
    }
  }
}
