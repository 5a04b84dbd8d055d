package io.quorate.storage.background.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.GroupActivity;
import io.quorate.internal.v1.RoundReply;
import org.junit.jupiter.api.Test;

class CutPacingTest {
  private static final GroupActivity TRANSACTIONS =
      GroupActivity.newBuilder().addChangedTenants(7).addCommittingTenants(7).build();

  private final CutPacing pacing = new CutPacing(0);

  private static RoundReply.Builder missed(GroupActivity activity) {
    return RoundReply.newBuilder().addBusyTenants(7).putActivity("g1", activity);
  }

  @Test
  void slowPausesTakeAQuarterOfTheTime() {
    long pausedMs = 0;
    for (long nowMs = 0; nowMs < 600_000; nowMs += 100) {
      pacing.ended(missed(TRANSACTIONS).build(), true, nowMs);
      if (pacing.shouldPause(nowMs)) {
        pacing.paused(nowMs, nowMs + 1_500);
        pausedMs += 1_500;
        nowMs += 1_500;
      }
    }

    assertThat(pausedMs / 600_000.0).isBetween(0.24, 0.26);
  }

  @Test
  void writesAreNotHeldForATenantThatNeedsAPause() {
    pacing.ended(missed(TRANSACTIONS).build(), true, 0);
    assertThat(pacing.shouldHold(0)).isFalse();

    pacing.ended(missed(TRANSACTIONS.toBuilder().addChangedTenants(8).build()).build(), true, 0);
    assertThat(pacing.shouldHold(0)).isTrue();
  }

  @Test
  void noGroupIsHeldUntilAllGroupsAllowIt() {
    GroupActivity both = TRANSACTIONS.toBuilder().addChangedTenants(8).build();

    pacing.ended(missed(both).putHoldWaitMs("g1", 200).putHoldWaitMs("g2", 900).build(), true, 0);

    assertThat(pacing.shouldHold(899) || pacing.shouldPause(899)).isFalse();
    assertThat(pacing.shouldHold(900) && pacing.shouldPause(900)).isTrue();
  }

  @Test
  void aStuckTenantCostsNoPause() {
    pacing.ended(missed(TRANSACTIONS).build(), true, 0);

    GroupActivity open = GroupActivity.newBuilder().addCommittingTenants(7).build();
    pacing.ended(missed(open).clearBusyTenants().putStuckTenants(7, 300).build(), false, 0);

    assertThat(pacing.shouldPause(0) || pacing.shouldHold(0)).isFalse();
  }

  /** Otherwise the backup of its group could be restored to none of the cuts. */
  @Test
  void theWritesOfAStuckTenantAreHeld() {
    pacing.ended(missed(TRANSACTIONS).addBusyGroups("g1").putStuckTenants(7, 300).build(), true, 0);
    assertThat(pacing.shouldHold(0)).isTrue();

    pacing.ended(missed(TRANSACTIONS).clearBusyTenants().putStuckTenants(7, 700).build(), true, 0);
    assertThat(pacing.shouldHold(0)).as("after a held cut").isTrue();
    assertThat(pacing.shouldPause(0)).isFalse();
  }
}
