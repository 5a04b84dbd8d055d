package io.quorate.system.fault.planted.agent;

import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.state.LeaseRow;
import net.bytebuddy.asm.Advice;

/** Bugs in TTLs and leases. */
@SuppressWarnings("UnusedVariable") // parameters stand for the server's variables
final class ExpiryBugs {
  private ExpiryBugs() {}

  /** As a wall clock would have it that is two hours ahead of the old leader's. */
  static final class ClockAhead {
    private ClockAhead() {}

    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 1, readOnly = false) long lastStampMs) {
      if (lastStampMs > 0 && Switch.strikes(Plant.CLOCK_AHEAD)) {
        lastStampMs = lastStampMs + 7_200_000;
      }
    }
  }

  static final class Revoking {
    private Revoking() {}

    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(0) Operation.OfLease operation) {
      Revocation.set(operation instanceof Operation.RevokeLease);
    }

    @Advice.OnMethodExit
    static void exit() {
      Revocation.set(false);
    }
  }

  static final class KeyLeftBehind {
    private KeyLeftBehind() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter(@Advice.Argument(0) byte[] storeKey) {
      return Revocation.leaves(storeKey) && Switch.strikes(Plant.KEY_LEFT_BEHIND);
    }
  }

  /** A lease that was granted just now has no end yet. */
  static final class KeepAliveIgnored {
    private KeepAliveIgnored() {}

    @Advice.OnMethodEnter
    static void enter(
        @Advice.Argument(0) LeaseRow lease,
        @Advice.Argument(value = 1, readOnly = false) long stampMs) {
      if (lease.expiresAtMs() > 0 && Switch.strikes(Plant.KEEP_ALIVE_IGNORED)) {
        stampMs = lease.expiresAtMs() - lease.ttlMs();
      }
    }
  }

  static final class EndNotTold {
    private EndNotTold() {}

    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(0) Change change, @Advice.Return(readOnly = false) boolean wanted) {
      Entry previous = change.previous();
      if (change.put() == null
          && previous != null
          && !previous.end().equals(Entry.End.NEVER)
          && Switch.strikes(Plant.END_NOT_TOLD)) {
        wanted = false;
      }
    }
  }
}
