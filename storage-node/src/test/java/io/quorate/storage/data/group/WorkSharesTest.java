package io.quorate.storage.data.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.internal.v1.TenantWork;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WorkSharesTest {
  private long nowNanos;
  private final TenantOperations load = new TenantOperations(() -> nowNanos);

  @Test
  void aSlowTenantIsMeasuredAlthoughTheRatesAreReadEverySecond() {
    TenantWork slow = TenantWork.getDefaultInstance();
    for (int second = 0; second < 200; second++) {
      load.countRead(2);
      load.countWork(2, 1_000);
      load.countWait(2, 5_000_000);
      load.countWork(3, 9_000);
      nowNanos += 1_000_000_000;
      slow = new WorkShares(load.rates()).of(2);
    }
    assertThat(slow.getOperationsPerSecond()).isCloseTo(1, within(0.01));
    assertThat(slow.getShare()).isCloseTo(0.1, within(1e-6));
    assertThat(slow.getMeanWaitSeconds()).isCloseTo(0.005, within(1e-6));
  }

  @Test
  void onlyTheBusiestAreListedUntilTheyAreIdle() {
    for (int id = 1; id <= 100; id++) {
      load.countWork(id, 1_000L * id);
    }
    assertThat(new WorkShares(load.rates()).busiest())
        .extracting(TenantWork::getTenantId)
        .hasSize(10)
        .startsWith(100, 99);

    nowNanos += Duration.ofDays(1).toNanos();
    assertThat(load.rates()).isEmpty();
  }

  @Test
  void aRestoreIsWorkButNoLoad(@TempDir Path directory) {
    try (GroupFixture fixture = new GroupFixture(directory, GroupLimits.DEFAULT)) {
      Operation large = GroupFixture.put(0, "large", "v".repeat(600_000));
      GroupFixture.Answers<Outcome> restored = new GroupFixture.Answers<>();
      fixture.group.restore(List.of(GroupFixture.bytes(large)), restored::accept);
      assertThat(restored.results()).hasSize(1);

      var rate = fixture.group.load().rates().get(GroupFixture.TENANT);
      assertThat(rate.work()).isGreaterThan(15_000);
      assertThat(rate.load()).isLessThan(0.02);

      fixture.write(large);
      assertThat(fixture.group.load().rates().get(GroupFixture.TENANT).load()).isGreaterThan(4);
    }
  }
}
