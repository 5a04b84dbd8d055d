package io.quorate.system.fault.planted.agent;

import io.quorate.internal.v1.ConfirmRequest;
import net.bytebuddy.asm.Advice;

/** Bugs that make a recovery silently wrong. */
final class RecoveryBugs {
  private RecoveryBugs() {}

  static final class Unchecked {
    private Unchecked() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter() {
      return Switch.strikes(Plant.BACKUP_UNCHECKED);
    }
  }

  static final class OneHistoryId {
    private OneHistoryId() {}

    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) long historyId) {
      if (historyId != 0 && Switch.strikes(Plant.HISTORIES_CONFUSED)) {
        historyId = 1;
      }
    }
  }

  static final class NoFloor {
    private NoFloor() {}

    @Advice.OnMethodExit
    static void exit(@Advice.Argument(0) long known, @Advice.Return(readOnly = false) long floor) {
      if (Switch.strikes(Plant.REVISIONS_REUSED)) {
        floor = known + 1;
      }
    }
  }

  static final class TimeAssumed {
    private TimeAssumed() {}

    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 1, readOnly = false) long untilMs) {
      if (Switch.strikes(Plant.TIME_ASSUMED)) {
        untilMs += 60_000;
      }
    }
  }

  static final class OwnMoment {
    private OwnMoment() {}

    @Advice.OnMethodEnter
    static void enter(
        @Advice.Argument(0) String groupId,
        @Advice.Argument(value = 1, readOnly = false) long revision,
        @Advice.Argument(value = 2, readOnly = false) ConfirmRequest request) {
      if (groupId.equals("g1") && revision > 5 && Switch.strikes(Plant.CUT_UNCONFIRMED)) {
        revision -= 5;
        // No key of this tenant ever changes, so the earlier revision is confirmed.
        request = request.toBuilder().setTenantId(1 << 30).build();
      }
    }
  }
}
