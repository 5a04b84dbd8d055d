package io.quorate.storage.data.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.access.KeyRanges;
import io.quorate.proto.key.KeyRange;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.OpenTransactions.Intent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OpenTransactionsTest {
  private final SplittableRandom random = new SplittableRandom(1);

  private KeyLocks randomLocks() {
    List<KeyRange> all = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      byte key = (byte) random.nextInt(100);
      all.add(
          new KeyRange(
              new byte[] {key},
              random.nextInt(10) == 0 ? new byte[] {(byte) (key + 3)} : new byte[] {key, 0}));
    }
    return new KeyLocks(
        KeyRanges.of(all), KeyRanges.of(all.subList(0, random.nextInt(all.size() + 1))));
  }

  @Test
  void theIndexAgreesWithASearchOfAllIntents() {
    List<Intent> all = new ArrayList<>();
    OpenTransactions open = OpenTransactions.NONE;
    for (int i = 0; i < 5_000; i++) {
      if (random.nextInt(60) < all.size()) {
        open = open.withoutIntent(1, all.remove(random.nextInt(all.size())));
      } else {
        Intent intent =
            new Intent(
                i % 2 == 0 ? i : random.nextLong(), i, "g1", 1, randomLocks(), List.of(), 0, i);
        all.add(intent);
        open = open.withIntent(1, intent);
      }
      all.sort(Comparator.comparing(Intent::id, Long::compareUnsigned));
      KeyLocks locks = randomLocks();

      assertThat(open.blocks(1, locks))
          .isEqualTo(all.stream().anyMatch(intent -> intent.locks().conflictsWith(locks)));
      assertThat(open.blocks(2, locks)).isFalse();
      assertThat(open.intentsOf(1)).isEqualTo(all);
      assertThat(open.bytes()).isEqualTo(all.stream().mapToLong(Intent::bytes).sum());
    }
  }
}
