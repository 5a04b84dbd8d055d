package io.quorate.model.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SharedMapTest {
  @Test
  void aChangedCopyHasItsOwnEntriesAndSize() {
    SharedMap<Integer, String> first = SharedMap.copyOf(Map.of(1, "a", 2, "b"));
    SharedMap<Integer, String> second = first.with(List.of(1, 9), Map.of(2, "c", 3, "d", 4, "e"));
    assertThat(first).hasSize(2).isEqualTo(Map.of(1, "a", 2, "b"));
    assertThat(second).hasSize(3).isEqualTo(Map.of(2, "c", 3, "d", 4, "e"));
    assertThat(second.with(List.of(2, 3, 4), Map.of())).isEmpty();
  }
}
