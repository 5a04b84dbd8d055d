package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TutorialTest {
  private static final String DOCS =
      """
      /**
       * Words with {@code code}.
       *
       * <pre>{@code
       * import java.net.URI;
       * }</pre>
       *
       * <pre>{@code
       * connect(URI.create("http://here"));
       * if (true) {
       *   System.out.println(1 + 1); // prints 2
       * }
       *
       * System.out.println("b"); // prints b
       * }</pre>
       */
      """;

  @Test
  void piecesMakeAProgram() {
    Tutorial tutorial = Tutorial.of(DOCS);
    assertThat(tutorial.imports()).containsExactly("import java.net.URI;");
    assertThat(tutorial.prints()).containsExactly("2", "b");
    assertThat(tutorial.program("T", "http://here"))
        .contains("connect(URI.create(url));")
        .contains("if (true) {")
        .doesNotContain("Words");
    assertThatThrownBy(() -> tutorial.program("T", "http://there"))
        .isInstanceOf(IllegalStateException.class);
  }
}
