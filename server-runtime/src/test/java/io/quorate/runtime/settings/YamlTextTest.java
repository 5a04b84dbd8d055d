package io.quorate.runtime.settings;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class YamlTextTest {
  @Test
  void anErrorNamesItsCauseWithoutQuotingTheLine() {
    assertThatThrownBy(() -> YamlText.parse("cluster:\n  secret:\u00a0hunter2\n  name: dev\n"))
        .hasMessageEndingWith("; line 2: replace the no-break space by an ordinary space")
        .hasMessageNotContaining("hunter2");
  }
}
