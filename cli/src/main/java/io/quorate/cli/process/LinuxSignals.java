package io.quorate.cli.process;

import java.util.Arrays;
import java.util.stream.IntStream;

/** Linux's signals, and sets of them as masks. */
final class LinuxSignals {
  static final int HUP = 1;
  static final int INT = 2;
  static final int QUIT = 3;
  static final int ABRT = 6;
  static final int KILL = 9;
  static final int USR1 = 10;
  static final int USR2 = 12;
  static final int PIPE = 13;
  static final int ALRM = 14;
  static final int TERM = 15;
  static final int CHLD = 17;
  static final int CONT = 18;
  static final int STOP = 19;
  static final int TSTP = 20;
  static final int TTIN = 21;
  static final int TTOU = 22;
  static final int URG = 23;
  static final int XFSZ = 25;
  static final int VTALRM = 26;
  static final int PROF = 27;
  static final int WINCH = 28;
  static final int IO = 29;
  static final int PWR = 30;

  /** A shell's exit code for a signal is this number plus the signal's. */
  static final int EXIT_BASE = 128;

  static final long SUSPENDING = mask(TSTP, TTIN, TTOU);
  static final long HARMLESS = mask(CONT, URG, WINCH);

  /** The JVM needs the real-time signals from 60 on, and those that report its own faults. */
  static final long RELAYED =
      SUSPENDING
          | HARMLESS
          | mask(HUP, INT, QUIT, ABRT, USR1, USR2, ALRM, TERM, VTALRM, PROF, IO, PWR)
          | mask(IntStream.range(34, 60).toArray());

  static final long SIG_DFL = 0;
  private static final int SIG_SETMASK = 2;

  private LinuxSignals() {}

  static long mask(int... signals) {
    long mask = 0;
    for (int signal : signals) {
      mask |= 1L << (signal - 1);
    }
    return mask;
  }

  static boolean has(long mask, int signal) {
    return (mask & mask(signal)) != 0;
  }

  static long[] sigset(long mask) {
    return Arrays.copyOf(new long[] {mask}, 16);
  }

  /** Sets the signals that the calling thread blocks. */
  static void blockOnly(Libc libc, long mask) {
    libc.call("pthread_sigmask", SIG_SETMASK, sigset(mask), 0L);
  }
}
