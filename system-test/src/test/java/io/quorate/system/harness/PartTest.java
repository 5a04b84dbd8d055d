package io.quorate.system.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

final class PartTest {
  @Test
  void eachCaseIsInOnePart() {
    assertThat(new Part(1, 2).of(List.of("a", "b", "c"))).containsExactly("a", "c");
    assertThat(new Part(2, 2).of(List.of("a", "b", "c"))).containsExactly("b");
  }

  @Test
  void eachSeedIsInOnePartAndAPartHasConsecutiveSeeds() {
    assertThat(new Part(1, 2).ofSeeds(7, 5)).containsExactly(7L, 8L);
    assertThat(new Part(2, 2).ofSeeds(7, 5)).containsExactly(9L, 10L, 11L);
  }

  @Test
  void noPartPassesByBeingEmpty() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Part(3, 2));
    assertThatIllegalArgumentException().isThrownBy(() -> new Part(1, 2).of(List.of("a")));
    assertThatIllegalArgumentException().isThrownBy(() -> new Part(3, 3).ofSeeds(1, 2));
  }
}
