package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static io.quorate.storage.data.group.GroupFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryUse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group's writes, watches and leases in the node's memory budget. */
class GroupMemoryTest {
  private GroupFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    fixture.close();
    assertThat(MemoryUse.values()).allMatch(use -> fixture.memory.usedBytes(use) == 0);
  }

  private MemoryAccount occupy(double fraction) {
    MemoryAccount others = fixture.memory.account(MemoryUse.LOG);
    others.reserve((long) (fraction * fixture.memory.limitBytes()));
    return others;
  }

  @Test
  void largeWritesAreRejectedUntilMemoryIsFreeAndSmallOnesPass() {
    Operation large = put(0, "a", "x".repeat(100_000));
    MemoryAccount others = occupy(0.8);
    assertThat(fixture.submit(large).failure().code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(fixture.write(put(0, "b", "small")).get(0)).isInstanceOf(Outcome.Written.class);
    others.close();
    assertThat(fixture.write(large).get(0)).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void writesInFlightHoldMemoryUntilTheGroupCloses() {
    fixture.replica.hold();
    var _ = fixture.submit(put(0, "a", "x".repeat(100_000)));
    assertThat(fixture.memory.usedBytes(MemoryUse.WRITES)).isGreaterThan(300_000);
  }

  @Test
  void watchesHoldMemoryAndAreRejectedWithoutIt() {
    long revision = fixture.machine.position().revision();
    ReadOperation poll =
        new ReadOperation.Changes(
            TENANT,
            new int[] {0},
            EPOCH,
            false,
            revision,
            new byte[0],
            new byte[0],
            ChangeFilter.ALL,
            1_000,
            60_000,
            List.of());
    GroupFixture.Answers<?> waiting = fixture.read(false, poll);
    fixture.replica.awaitApplied(); // The apply thread confirms the read, and registers the poll.
    assertThat(waiting.count()).isZero();
    assertThat(fixture.memory.usedBytes(MemoryUse.WATCHES)).isPositive();
    MemoryAccount others = occupy(1);
    assertThat(fixture.read(false, poll).failure().code()).isEqualTo(ErrorCode.OVERLOADED);
    others.close();
  }

  @Test
  void aGroupWithManyLeasesGetsNoMoreWithoutMemoryButRenewsThem() {
    MemoryAccount others = occupy(0.9);
    long leaseId = 0;
    while (fixture.submit(grant(++leaseId)).reply() instanceof Reply.Results) {
      assertThat(leaseId).isLessThan(1_000);
    }
    assertThat(fixture.submit(grant(leaseId)).failure().detail()).contains("leases");
    assertThat(fixture.write(new Operation.KeepLease(TENANT, 0, EPOCH, 1)).get(0))
        .isInstanceOf(Outcome.Leased.class);
    others.close();
  }

  private static Operation grant(long leaseId) {
    return new Operation.GrantLease(TENANT, 0, EPOCH, leaseId, 60_000);
  }
}
