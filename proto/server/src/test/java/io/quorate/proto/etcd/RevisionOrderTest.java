package io.quorate.proto.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RevisionOrderTest {
  private static String text(RevisionOrder.Item item) {
    return String.format(
        Locale.ROOT, "%05d %s", item.revision(), HexFormat.of().formatHex(item.id()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300, 5_000, 1 << 20})
  void eachItemComesOnceInOrderAndAPassStaysWithinItsMemory(int maxBytes) {
    Random random = new Random(maxBytes);
    List<RevisionOrder.Item> items = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      byte[] id = new byte[1 + random.nextInt(200)];
      random.nextBytes(id);
      id[0] = (byte) i;
      items.add(new RevisionOrder.Item(random.nextInt(20), id));
    }
    RevisionOrder order = new RevisionOrder(maxBytes);
    List<String> yielded = new ArrayList<>();

    do {
      Collections.shuffle(items, random);
      items.forEach(item -> order.offer(item.revision(), item.id()));
      assertThat(order.sortStep()).isFalse();
      int bytes = 0;
      int count = 0;
      for (; order.hasNext(); count++) {
        RevisionOrder.Item item = order.next();
        bytes += RevisionOrder.ITEM_BYTES + item.id().length;
        yielded.add(text(item));
      }
      assertThat(count == 1 || bytes <= maxBytes).as("%s bytes", bytes).isTrue();
    } while (order.nextPass());

    assertThat(yielded).isEqualTo(items.stream().map(RevisionOrderTest::text).sorted().toList());
  }
}
