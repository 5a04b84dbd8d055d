package io.quorate.storage.platform.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;
  private static final long LIMIT = 200 * MIB;

  private final MemoryBudget budget = new MemoryBudget(LIMIT);

  private static void fill(MemoryAccount account) {
    while (account.tryReserve(MIB)) {
      assertThat(account.heldBytes()).isLessThanOrEqualTo(LIMIT);
    }
  }

  @Test
  void aLoneGroupGetsMostOfTheBudgetAndLeavesRoomForAnother() {
    MemoryAccount lone = budget.account(MemoryUse.WRITES);
    fill(lone);
    assertThat(lone.heldBytes()).isGreaterThan(LIMIT / 2);
    assertThat(budget.account(MemoryUse.WRITES).tryReserve(15 * MIB)).isTrue();
    assertThat(budget.rejections(MemoryUse.WRITES)).isEqualTo(1);
  }

  @Test
  void busyGroupsConvergeOnEqualShares() {
    List<MemoryAccount> groups =
        Stream.generate(() -> budget.account(MemoryUse.WRITES)).limit(8).toList();
    fill(groups.get(0));
    for (int round = 0; round < 200; round++) {
      for (MemoryAccount group : groups) {
        group.release(Math.min(MIB, group.heldBytes()));
        group.tryReserve(MIB);
        group.tryReserve(MIB);
      }
    }
    assertThat(groups).allSatisfy(g -> assertThat(g.heldBytes()).isBetween(15 * MIB, 22 * MIB));
  }

  @Test
  void writesLeaveMemoryForTheUsesThatCompleteThem() {
    for (int group = 0; group < 64; group++) {
      fill(budget.account(MemoryUse.WRITES));
    }
    assertThat(budget.account(MemoryUse.WRITES).tryReserve(MIB)).isFalse();
    assertThat(budget.account(MemoryUse.WRITES).tryReserve(1_000)).as("a small write").isTrue();
    assertThat(budget.account(MemoryUse.REPLICATION).tryReserve(10 * MIB)).isTrue();
    assertThat(budget.account(MemoryUse.LOG).tryReserve(10 * MIB)).isTrue();
  }

  @Test
  void onlyMetaIsAdmittedWhenTheBudgetIsFull() {
    budget.account(MemoryUse.LOG).reserve(LIMIT);
    assertThat(budget.account(MemoryUse.WRITES, "g1").admits(1, true)).isFalse();
    assertThat(budget.account(MemoryUse.WRITES, "meta").tryReserve(MIB)).isTrue();
  }

  @Test
  void theGroupsOfAPausedPeerLeaveMemoryForOtherPeers() {
    MemoryAccount paused = budget.account(MemoryUse.REPLICATION);
    for (int group = 0; group < 64; group++) {
      fill(paused.child());
    }
    assertThat(paused.heldBytes()).isBetween(LIMIT / 4, LIMIT / 3 + MIB);
    assertThat(budget.account(MemoryUse.REPLICATION).child().tryReserve(10 * MIB)).isTrue();
  }

  @Test
  void theLargestMessageCompletesTheWritesThatFillTheSmallestBudget() {
    MemoryBudget smallest = new MemoryBudget(MemoryBudget.MIN_BYTES);
    smallest.account(MemoryUse.WRITES).reserve(MemoryBudget.MIN_BYTES / 4 * 3);
    assertThat(smallest.account(MemoryUse.REPLICATION).admits(10 * MIB, true)).isTrue();
  }

  /** One node leads all groups, and neither follower has acknowledged any of the values. */
  @Test
  void sixteenOfTheLargestValuesFitIntoTheDefaultBudgetWithoutPriority() {
    MemoryBudget node = new MemoryBudget(185 * MIB);
    MemoryAccount writes = node.account(MemoryUse.WRITES);
    MemoryAccount log = node.account(MemoryUse.LOG);
    List<MemoryAccount> peers =
        List.of(node.account(MemoryUse.REPLICATION), node.account(MemoryUse.REPLICATION));
    for (int value = 0; value < 16; value++) {
      assertThat(writes.tryReserve(3 * MIB)).isTrue();
      log.reserve(MIB);
      assertThat(peers).allMatch(peer -> peer.child().tryReserve(2 * MIB));
    }
  }

  @Test
  void closingReleasesEverythingAndLaterChangesAreIgnored() {
    MemoryAccount parent = budget.account(MemoryUse.RESPONSES);
    MemoryAccount child = parent.child();
    child.reserve(MIB);
    child.close();
    child.release(MIB);
    child.resize(2 * MIB);
    assertThat(parent.heldBytes()).isZero();
    assertThat(budget.usedBytes(MemoryUse.RESPONSES)).isZero();
  }
}
