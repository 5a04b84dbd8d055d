package io.quorate.storage.background.cut;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HoldLimiterTest {
  private static final long MS = 1_000_000;

  private final HoldLimiter limiter = new HoldLimiter(0);

  /** The share of a minute for which tenants hold g1 if each tries every 10 ms. */
  private double heldShare(int tenants, long usedMs) {
    long heldMs = 0;
    for (long nowMs = 0; nowMs < 60_000; nowMs += 10) {
      for (int tenantId = 1; tenantId <= tenants; tenantId++) {
        if (limiter.tryAcquire("g1", tenantId, 50 * MS, nowMs * MS)) {
          limiter.refund("g1", tenantId, (50 - usedMs) * MS, nowMs * MS);
          heldMs += usedMs;
        }
      }
    }
    return heldMs / 60_000.0;
  }

  @Test
  void aTenantHoldsAGroupForATenthOfTheTimeAndLeavesOthersTheirShare() {
    assertThat(heldShare(1, 5)).isBetween(0.09, 0.11);
    assertThat(limiter.tryAcquire("g1", 2, 50 * MS, 60_000 * MS)).isTrue();
  }

  @Test
  void allTenantsHoldItForAQuarterAndLeaveTheClusterItsShare() {
    assertThat(heldShare(20, 50)).isBetween(0.24, 0.27);
    assertThat(limiter.tryAcquire("g1", 0, 50 * MS, 59_990 * MS)).isTrue();
  }

  @Test
  void periodicCutsLeaveBackupsTheirShareAndLearnHowLongToWait() {
    assertThat(limiter.tryAcquire("g1", HoldLimiter.PERIODIC, 500 * MS, 0)).isTrue();

    assertThat(limiter.waitNanos("g1", HoldLimiter.PERIODIC, 0)).isEqualTo(2_000 * MS);
    assertThat(limiter.waitNanos("g1", 0, 0)).isZero();
    assertThat(limiter.waitNanos("g1", 1, 0)).isZero();
  }
}
