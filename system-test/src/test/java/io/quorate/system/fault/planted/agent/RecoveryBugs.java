package io.quorate.system.fault.planted.agent;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.model.secret.MasterKeys;
import java.nio.file.NoSuchFileException;
import java.util.List;
import net.bytebuddy.asm.Advice;
import org.jspecify.annotations.Nullable;

/** Bugs that make a recovery silently wrong. */
@SuppressWarnings("UnusedVariable") // parameters stand for the server's variables
final class RecoveryBugs {
  private RecoveryBugs() {}

  static final class Unchecked {
    private Unchecked() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter() {
      return Switch.strikes(Plant.BACKUP_UNCHECKED);
    }
  }

  /** The signature of a manifest depends on the parts' headers, so signing looks for them too. */
  static final class MissingPartSigned {
    private MissingPartSigned() {}

    @Advice.OnMethodExit(onThrowable = NoSuchFileException.class)
    static void exit(
        @Advice.Argument(1) MasterKeys keys,
        @Advice.Return(readOnly = false) List<String> keyIds,
        @Advice.Thrown(readOnly = false) @Nullable NoSuchFileException missing) {
      if (missing != null && Switch.strikes(Plant.BACKUP_UNCHECKED)) {
        missing = null;
        keyIds = keys.keyIds().subList(0, 1);
      }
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
