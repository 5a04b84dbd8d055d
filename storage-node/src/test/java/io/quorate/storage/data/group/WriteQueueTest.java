package io.quorate.storage.data.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.EntryBuilder;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who goes first when more waits than an entry takes. */
class WriteQueueTest {
  private static final int NOISY = 2;
  private static final int QUIET = 3;

  /** Entries of 16 operations, and room for 64. */
  private static final GroupLimits LIMITS =
      new GroupLimits(1, 16, 64 << 10, 64, 256 << 10, 1, 1, 1, 1, 1);

  private final WriteQueue waiting =
      new WriteQueue(LIMITS, MemoryBudget.ofHeap().account(MemoryUse.WRITES));

  /** A frame with so many operations of each tenant. */
  private record Frame(int number, Map<Integer, Integer> counts) implements QueuedCommands {
    static Frame of(int number, int tenantId, int count) {
      return new Frame(number, Map.of(tenantId, count));
    }

    @Override
    public int operations() {
      return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Override
    public long bytes() {
      return 100L * operations();
    }

    @Override
    public void costs(Bill bill) {
      counts.forEach((tenantId, count) -> bill.add(tenantId, 1_000L * count));
    }

    @Override
    public void addTo(EntryBuilder entry) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void applied(List<CommandResult> results, EntryTimes times) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void failed(ErrorCode code, String detail) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void withoutMemoryTheBusiestTenantIsShedAndAllMemoryIsReturned() {
    MemoryBudget budget = new MemoryBudget(1 << 20);
    WriteQueue queue = new WriteQueue(GroupLimits.DEFAULT, budget.account(MemoryUse.WRITES));
    List<QueuedCommands> shed = List.of();
    int number = 0;
    while (shed.isEmpty()) {
      shed = queue.add(Frame.of(++number, NOISY, 100));
    }
    assertThat(shed).containsExactly(Frame.of(number, NOISY, 100));
    assertThat(budget.usedBytes(MemoryUse.WRITES)).isBetween(1L << 19, 1L << 20);

    assertThat(queue.add(Frame.of(0, QUIET, 100)))
        .containsExactly(Frame.of(number - 1, NOISY, 100));

    queue.completed(queue.take(Long.MAX_VALUE));
    queue.clear();
    assertThat(budget.usedBytes(MemoryUse.WRITES)).isZero();
  }

  @Test
  void whatFitsGoesAsItCame() {
    List<QueuedCommands> frames = List.of(Frame.of(1, NOISY, 9), Frame.of(2, QUIET, 1), command());
    frames.forEach(frame -> assertThat(waiting.add(frame)).isEmpty());
    assertThat(waiting.take(Long.MAX_VALUE)).isEqualTo(frames);
    assertThat(waiting.isEmpty()).isTrue();
    assertThat(waiting.operations()).isZero();
  }

  @Test
  void whoHasHadLittleGoesNext() {
    for (int number = 0; number < 5; number++) {
      waiting.add(Frame.of(number, NOISY, 10));
    }
    assertThat(waiting.take(Long.MAX_VALUE)).containsExactly(Frame.of(0, NOISY, 10));
    QueuedCommands quiet = Frame.of(9, QUIET, 1);
    waiting.add(quiet);
    assertThat(waiting.take(Long.MAX_VALUE)).containsExactly(quiet, Frame.of(1, NOISY, 10));
    QueuedCommands mixed = new Frame(10, new LinkedHashMap<>(Map.of(QUIET, 1, NOISY, 9)));
    waiting.add(mixed);
    assertThat(waiting.take(Long.MAX_VALUE))
        .as("for the sake of one of its tenants")
        .containsExactly(mixed);
  }

  @Test
  void theNodesOwnCommandsDoNotWaitForTenants() {
    for (int number = 0; number < 4; number++) {
      waiting.add(Frame.of(number, NOISY, 16));
    }
    waiting.take(Long.MAX_VALUE);
    waiting.take(Long.MAX_VALUE);
    QueuedCommands command = command();
    waiting.add(command);
    assertThat(waiting.take(Long.MAX_VALUE)).containsExactly(command, Frame.of(2, NOISY, 16));
  }

  @Test
  void theBusiestMakesRoomAndIsNotBilledForIt() {
    for (int number = 0; number < 4; number++) {
      assertThat(waiting.add(Frame.of(number, NOISY, 16))).isEmpty();
    }
    for (int number = 10; number < 100; number++) {
      QueuedCommands more = Frame.of(number, NOISY, 16);
      assertThat(waiting.add(more)).containsExactly(more);
    }
    QueuedCommands quiet = Frame.of(4, QUIET, 1);
    assertThat(waiting.add(quiet)).containsExactly(Frame.of(3, NOISY, 16));
    assertThat(waiting.take(Long.MAX_VALUE)).containsExactly(Frame.of(0, NOISY, 16));
    assertThat(waiting.take(Long.MAX_VALUE)).containsExactly(quiet);
    // Had the refused ones counted, number 30 would be the last.
    int[][] comeThenGoes = {{20, 20}, {30, 1}, {21, 21}, {22, 2}, {23, 22}};
    for (int[] each : comeThenGoes) {
      waiting.add(Frame.of(each[0], each[0] == 30 ? NOISY : QUIET, 16));
      assertThat(waiting.take(Long.MAX_VALUE))
          .extracting(frame -> ((Frame) frame).number())
          .containsOnly(each[1]);
    }
    assertThat(waiting.take(Long.MAX_VALUE))
        .extracting(frame -> ((Frame) frame).number())
        .containsOnly(30);
  }

  @Test
  @SlowTest
  @Tag(Suite.RAFT)
  void competingTenantsGetTheSameHoweverTheyAsk() {
    for (int seed = 0; seed < 500; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      WriteQueue queue = new WriteQueue(LIMITS, MemoryBudget.ofHeap().account(MemoryUse.WRITES));
      int tenants = 2 + random.nextInt(3);
      Map<Integer, Integer> waits = new HashMap<>();
      Map<Integer, Integer> served = new HashMap<>();
      Map<Integer, Integer> newest = new HashMap<>();
      int number = 0;
      for (int entry = 0; entry < 300; entry++) {
        for (int tenant = 1; tenant <= tenants; tenant++) {
          served.putIfAbsent(tenant, 0);
          // Some by many small frames, some by few large ones; each has something all the time.
          while (waits.getOrDefault(tenant, 0) < 12) {
            int count = 1 + random.nextInt(2 * tenant);
            assertThat(queue.add(Frame.of(number++, tenant, count))).isEmpty();
            waits.merge(tenant, count, Integer::sum);
          }
        }
        for (QueuedCommands taken : queue.take(Long.MAX_VALUE)) {
          Frame frame = (Frame) taken;
          int tenant = frame.counts().keySet().iterator().next();
          assertThat(newest.getOrDefault(tenant, -1)).isLessThan(frame.number());
          newest.put(tenant, frame.number());
          waits.merge(tenant, -frame.operations(), Integer::sum);
          served.merge(tenant, frame.operations(), Integer::sum);
        }
        int least = served.values().stream().mapToInt(Integer::intValue).min().orElseThrow();
        int most = served.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
        assertThat(most - least).as("seed %d", seed).isLessThanOrEqualTo(16);
      }
    }
  }

  @Test
  void nothingIsLost() {
    for (int seed = 0; seed < 1_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      WriteQueue queue = new WriteQueue(LIMITS, MemoryBudget.ofHeap().account(MemoryUse.WRITES));
      List<QueuedCommands> added = new ArrayList<>();
      List<QueuedCommands> left = new ArrayList<>();
      for (int step = 0; step < 200; step++) {
        if (random.nextInt(3) > 0) {
          Map<Integer, Integer> counts = new LinkedHashMap<>();
          counts.put(1 + random.nextInt(4), 1 + random.nextInt(10));
          counts.put(1 + random.nextInt(4), 1 + random.nextInt(10));
          QueuedCommands frame = new Frame(step, counts);
          added.add(frame);
          left.addAll(queue.add(frame));
        } else if (!queue.isEmpty()) {
          left.addAll(queue.take(Long.MAX_VALUE));
        }
        assertThat(queue.operations()).isLessThanOrEqualTo(LIMITS.queuedOperations());
      }
      left.addAll(queue.clear());
      assertThat(queue.operations()).isZero();
      assertThat(queue.bytes()).isZero();
      assertThat(left).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(added);
    }
  }

  private static QueuedCommands command() {
    return new Frame(0, Map.of());
  }
}
