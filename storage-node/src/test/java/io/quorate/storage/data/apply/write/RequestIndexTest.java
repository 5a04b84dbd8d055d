package io.quorate.storage.data.apply.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.RequestId;
import org.junit.jupiter.api.Test;

class RequestIndexTest {
  private final RequestIndex index = new RequestIndex();

  private static RequestId id(int number) {
    return new RequestId(number % 7, number);
  }

  private void assertHasExactly(int from, int to) {
    for (int number = 0; number < to + 100; number++) {
      boolean isKept = number >= from && number < to;
      assertThat(index.contains(id(number))).isEqualTo(isKept);
      assertThat(index.<Integer>find(id(number), bits -> bits)).isEqualTo(isKept ? number : null);
    }
    assertThat(index.size()).isEqualTo(to - from);
  }

  @Test
  void idsSurviveGrowthRemovalsAndShrinking() {
    int window = 3_400;
    for (int number = 0; number < 20_000; number++) {
      index.add(id(number), number);
      if (number >= window) {
        index.remove(id(number - window), number - window);
      }
    }
    assertHasExactly(20_000 - window, 20_000);
    for (int number = 20_000 - window; number < 19_990; number++) {
      index.remove(id(number), number);
    }
    assertHasExactly(19_990, 20_000);
  }

  @Test
  void everyCandidateWithTheSameHashIsChecked() {
    index.add(id(1), 5);
    index.add(id(1), 6);
    assertThat(index.<Integer>find(id(1), bits -> bits == 6 ? bits : null)).isEqualTo(6);
    index.remove(id(1), 6);
    assertThat(index.<Integer>find(id(1), bits -> bits)).isEqualTo(5);
  }
}
