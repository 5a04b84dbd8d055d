package io.quorate.runtime.fair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Turns between tenants, against a plain model and for whatever order things come in. */
final class FairQueueTest {
  private static final int SEEDS = 2_000;
  private static final long QUANTUM = 100;
  private static final int MAX_COST = 250;

  private record Item(int tenant, int number, long cost) {}

  private final FairQueue<Item> queue = new FairQueue<>(QUANTUM, Item::cost);

  @Test
  void whoIsAloneHasAPlainQueue() {
    IntStream.range(0, 100).forEach(number -> queue.add(7, new Item(7, number, 1 + number % 50)));
    assertThat(drain())
        .extracting(Item::number)
        .isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  @Test
  void whoComesWithLittleWaitsForOneTurnOfEachOther() {
    for (int tenant = 1; tenant <= 3; tenant++) {
      for (int number = 0; number < 1_000; number++) {
        queue.add(tenant, new Item(tenant, number, 10));
      }
    }
    IntStream.range(0, 500).forEach(taken -> queue.poll());
    queue.add(4, new Item(4, 0, 10));
    int before = 0;
    for (Item item = queue.poll(); item != null && item.tenant() != 4; item = queue.poll()) {
      before++;
    }
    assertThat(before).isLessThanOrEqualTo(30);
  }

  @Test
  void theLongestLineMakesRoomAndNeverAShorterOne() {
    for (int number = 0; number < 10; number++) {
      queue.add(1, new Item(1, number, 10));
    }
    queue.add(2, new Item(2, 0, 10));
    assertThat(queue.displace(1, 10)).as("nobody has more than the first").isNull();
    assertThat(queue.displace(2, 10)).isEqualTo(new Item(1, 9, 10));
    assertThat(queue.size()).isEqualTo(10);
  }

  @Test
  void nothingIsLostDoubledOrOutOfOrder() {
    for (int seed = 0; seed < SEEDS; seed++) {
      new Model(seed).run();
    }
  }

  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void whoeverCompetesGetsTheSameCost() {
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      FairQueue<Item> fair = new FairQueue<>(QUANTUM, Item::cost);
      int tenants = 2 + random.nextInt(6);
      Map<Integer, Long> served = new HashMap<>();
      for (int tenant = 0; tenant < tenants; tenant++) {
        served.put(tenant, 0L);
        // Each has items of its own size, and more of them than are taken.
        int most = 1 + random.nextInt(MAX_COST);
        for (int number = 0; number < 2_000; number++) {
          fair.add(tenant, new Item(tenant, number, 1 + random.nextInt(most)));
        }
      }
      for (int taken = 0; taken < 1_500; taken++) {
        Item item = fair.poll();
        served.merge(item.tenant(), item.cost(), Long::sum);
        long least = served.values().stream().mapToLong(Long::longValue).min().orElseThrow();
        long most = served.values().stream().mapToLong(Long::longValue).max().orElseThrow();
        assertThat(most - least).as("seed %d", seed).isLessThanOrEqualTo(2 * QUANTUM + MAX_COST);
      }
    }
  }

  private List<Item> drain() {
    List<Item> all = new ArrayList<>();
    for (Item item = queue.poll(); item != null; item = queue.poll()) {
      all.add(item);
    }
    return all;
  }

  /** The same calls on a queue per tenant. */
  private static final class Model {
    private final SplittableRandom random;
    private final FairQueue<Item> queue = new FairQueue<>(QUANTUM, Item::cost);
    private final Map<Integer, Deque<Item>> lines = new HashMap<>();
    private int number;

    Model(int seed) {
      random = new SplittableRandom(seed);
    }

    void run() {
      for (int step = 0; step < 200; step++) {
        step();
        int size = lines.values().stream().mapToInt(Deque::size).sum();
        assertThat(queue.size()).isEqualTo(size);
        assertThat(queue.isEmpty()).isEqualTo(size == 0);
      }
    }

    private void step() {
      int tenant = random.nextInt(5);
      Deque<Item> line = lines.computeIfAbsent(tenant, _ -> new ArrayDeque<>());
      switch (random.nextInt(8)) {
        case 0 -> {
          Item first = new Item(tenant, number++, 1 + random.nextInt(MAX_COST));
          queue.putBack(tenant, first);
          line.addFirst(first);
        }
        case 1 -> {
          int divisor = 2 + random.nextInt(5);
          queue.removeIf(item -> item.number() % divisor == 0);
          lines.values().forEach(each -> each.removeIf(item -> item.number() % divisor == 0));
        }
        case 2 -> {
          Item displaced = queue.displace(tenant, 1);
          if (displaced != null) {
            assertThat(displaced.tenant()).isNotEqualTo(tenant);
            assertThat(lines.get(displaced.tenant()).removeLast()).isEqualTo(displaced);
          }
        }
        case 3, 4 -> {
          Item next = queue.peek();
          assertThat(queue.poll()).isSameAs(next);
          if (next != null) {
            assertThat(lines.get(next.tenant()).removeFirst()).isEqualTo(next);
          }
        }
        default -> {
          Item last = new Item(tenant, number++, 1 + random.nextInt(MAX_COST));
          queue.add(tenant, last);
          line.addLast(last);
        }
      }
    }
  }
}
