package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class BestOfEtcdTest {
  private final BestOfEtcd best = new BestOfEtcd();

  private static Turns turns(double perSecond) {
    return new Turns(List.of(new Figures(perSecond, 1, 2, 100, 0, 0)), true);
  }

  @Test
  void aSlowerRepetitionDoesNotCount() {
    best.add(ComparedLoad.HTTP_PUT_64, turns(2_330));
    best.add(ComparedLoad.HTTP_PUT_64, turns(1_750));
    best.add(ComparedLoad.HTTP_GET_64, turns(3_429));

    assertThat(best.of(ComparedLoad.HTTP_PUT_64)).isEqualTo(turns(2_330));
  }

  @Test
  void bothKindsOfTransactionAreOneLoad() {
    best.add(ComparedLoad.TXN_ONE_GROUP, turns(2_855));
    best.add(ComparedLoad.TXN_TWO_GROUPS, turns(3_969));

    assertThat(best.of(ComparedLoad.TXN_ONE_GROUP)).isEqualTo(turns(3_969));
    assertThat(best.of(ComparedLoad.TXN_TWO_GROUPS)).isEqualTo(turns(3_969));
  }
}
