package io.quorate.system.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

final class PartTest {
  @Test
  void eachCaseIsInOnePart() {
    assertThat(new Part(1, 2).ofSeeds(7, 5)).containsExactly(7L, 9L, 11L);
    assertThat(new Part(2, 2).ofSeeds(7, 5)).containsExactly(8L, 10L);
  }

  @Test
  void noPartPassesByBeingEmpty() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Part(3, 2));
    assertThatIllegalArgumentException().isThrownBy(() -> new Part(3, 3).ofSeeds(1, 2));
  }
}
