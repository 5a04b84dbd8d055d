package io.quorate.cli.process;

import static io.quorate.cli.process.LinuxSignals.INT;
import static io.quorate.cli.process.LinuxSignals.QUIT;
import static io.quorate.cli.process.LinuxSignals.TERM;
import static io.quorate.cli.process.LinuxSignals.has;
import static io.quorate.cli.process.LinuxSignals.mask;

/**
 * Decides what a signal to the CLI does. Pure.
 *
 * @param ignored the mask of the signals that the caller ignores
 */
record SignalPolicy(Phase phase, long ignored) {
  enum Phase {
    /** No program has started, as during the wait for a lock. */
    WAITING,
    RUNNING,
    /** The program is being stopped or has exited, and may be started again. */
    BETWEEN
  }

  enum Reaction {
    FORWARD,
    DROP,
    SUSPEND,
    EXIT
  }

  Reaction to(int signal) {
    if (phase == Phase.RUNNING) {
      return Reaction.FORWARD;
    } else if (has(ignored | LinuxSignals.HARMLESS, signal)) {
      return Reaction.DROP;
    } else if (phase == Phase.WAITING) {
      return has(LinuxSignals.SUSPENDING, signal) ? Reaction.SUSPEND : Reaction.EXIT;
    }
    // A request to reload or to reopen logs must not end a service during its restart.
    return asksToStop(signal) ? Reaction.EXIT : Reaction.DROP;
  }

  static boolean asksToStop(int signal) {
    return has(mask(INT, QUIT, TERM), signal);
  }

  SignalPolicy in(Phase next) {
    return new SignalPolicy(next, ignored);
  }
}
