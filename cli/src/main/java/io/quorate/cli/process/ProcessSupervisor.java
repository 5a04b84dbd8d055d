package io.quorate.cli.process;

import static io.quorate.cli.process.LinuxSignals.has;
import static io.quorate.cli.process.LinuxSignals.mask;

import io.quorate.cli.process.SignalPolicy.Phase;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * The init process of the CLI's children: it relays signals to the program, and reaps all children
 * and orphans. See DESIGN.md.
 *
 * <p>All threads block the signals, and one thread receives them. Since that thread reaps every
 * child, no code may use {@link ProcessBuilder} beside it. Thread-safe.
 */
final class ProcessSupervisor {
  static final long RECEIVED = LinuxSignals.RELAYED | mask(LinuxSignals.CHLD);

  private static final long FROM_TERMINAL =
      LinuxSignals.SUSPENDING | mask(LinuxSignals.INT, LinuxSignals.QUIT, LinuxSignals.WINCH);
  private static final int PR_SET_DUMPABLE = 4;
  private static final int PR_SET_CHILD_SUBREAPER = 36;

  private static final int SI_KERNEL = 0x80;
  private static final int SI_CODE_INDEX = 2;
  private static final int SI_PID_INDEX = 4;
  private static final int WNOHANG_WUNTRACED_WCONTINUED = 1 | 2 | 8;
  private static final int STATUS_CONTINUED = 0xffff;
  private static final int STATUS_SIGNAL_BITS = 0x7f;

  /** A program that stops later than this after a signal was stopped by somebody else. */
  private static final long SUSPEND_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(5);

  final NativeLauncher launcher;
  private final Libc libc;
  private final Map<Integer, CompletableFuture<Integer>> children = new HashMap<>();
  private SignalPolicy policy;
  private IntConsumer onForward = signal -> {};

  /** 0 unless the program is a child that was not reaped, so no other process has this pid. */
  private int programPid;

  private int fatalSignal;
  private boolean isProgramSuspended;
  private long suspendUntilNanos = System.nanoTime();
  private boolean isExiting;

  ProcessSupervisor(NativeLauncher launcher) {
    this.launcher = launcher;
    libc = launcher.libc();
    policy = new SignalPolicy(Phase.WAITING, launcher.caller().ignoredSignals());
  }

  void start() {
    launcher.restoreIgnoredSignals();
    libc.call("signal", LinuxSignals.CHLD, LinuxSignals.SIG_DFL);
    libc.call("prctl", PR_SET_CHILD_SUBREAPER, 1L, 0L, 0L, 0L);
    Thread thread = new Thread(this::receive, "quorate-signals");
    thread.setDaemon(true);
    thread.start();
  }

  synchronized ChildProcess spawn(List<String> command, Map<String, String> variables)
      throws IOException {
    // A service that a reload starts must not keep the caller's pipes and file locks.
    return register(
        new NativeLauncher(libc, launcher.caller().withOnlyStreams()).spawn(command, variables));
  }

  private ChildProcess register(int pid) {
    ChildProcess child = new ChildProcess(pid, new CompletableFuture<>());
    children.put(pid, child.exit());
    return child;
  }

  /** Starts the child that gets the signals. The listener is notified before each of them. */
  synchronized ChildProcess spawnProgram(
      List<String> command, Map<String, String> variables, IntConsumer listener)
      throws IOException {
    ChildProcess child = register(launcher.spawn(command, variables));
    programPid = (int) child.pid();
    fatalSignal = 0;
    isProgramSuspended = false;
    onForward = listener;
    policy = policy.in(Phase.RUNNING);
    return child;
  }

  synchronized void signalProgram(int signal) {
    if (programPid != 0) {
      libc.call("kill", programPid, signal);
    }
  }

  synchronized void stopRelaying() {
    policy = policy.in(Phase.BETWEEN);
  }

  /**
   * Ends this process by the signal that has ended the program, since systemd and shells
   * distinguish that from an exit code.
   */
  synchronized void dieAsProgramDid(int exitCode) {
    if (fatalSignal != 0 && exitCode == LinuxSignals.EXIT_BASE + fatalSignal) {
      libc.call("prctl", PR_SET_DUMPABLE, 0L, 0L, 0L, 0L);
      libc.call("signal", fatalSignal, LinuxSignals.SIG_DFL);
      LinuxSignals.blockOnly(libc, RECEIVED & ~mask(fatalSignal));
      libc.call("raise", fatalSignal);
    }
  }

  private void receive() {
    int[] info = new int[32];
    while (true) {
      int signal = libc.call("sigwaitinfo", LinuxSignals.sigset(RECEIVED), info);
      if (signal > 0) {
        handle(signal, info[SI_CODE_INDEX] == SI_KERNEL, info[SI_PID_INDEX]);
      }
    }
  }

  private synchronized void handle(int signal, boolean isFromKernel, int senderPid) {
    if (signal == LinuxSignals.CHLD) {
      reap();
    } else {
      switch (policy.to(signal)) {
        case FORWARD -> forward(signal, isFromKernel, senderPid);
        case SUSPEND -> suspend();
        case EXIT -> exit(signal);
        case DROP -> {}
      }
    }
    if (isProgramSuspended && suspendUntilNanos - System.nanoTime() > 0) {
      suspend();
    }
  }

  private void forward(int signal, boolean isFromKernel, int senderPid) {
    onForward.accept(signal);
    boolean hasArrived =
        senderPid == programPid
            || (isFromKernel
                && reachesGroup(signal)
                && libc.call("getpgid", programPid) == libc.call("getpgid", 0));
    if (!hasArrived && libc.call("kill", programPid, signal) != 0) {
      System.err.println(
          "warning: can't pass signal "
              + signal
              + " to the command: "
              + libc.describe(Libc.lastError()));
    }
    if (has(LinuxSignals.SUSPENDING, signal)) {
      suspendUntilNanos = System.nanoTime() + SUSPEND_WINDOW_NANOS;
    } else if (signal == LinuxSignals.CONT) {
      suspendUntilNanos = System.nanoTime();
    }
  }

  /** A hang-up reaches only the session's leader, and the group when that leader exits. */
  private boolean reachesGroup(int signal) {
    return has(FROM_TERMINAL, signal)
        || (signal == LinuxSignals.HUP && libc.call("getsid", 0) != libc.call("getpid"));
  }

  private void suspend() {
    suspendUntilNanos = System.nanoTime();
    libc.call("raise", LinuxSignals.STOP);
  }

  /** The shutdown hooks wait for children, which this thread must continue to reap. */
  private void exit(int signal) {
    if (!isExiting) {
      isExiting = true;
      new Thread(() -> Runtime.getRuntime().exit(LinuxSignals.EXIT_BASE + signal), "quorate-exit")
          .start();
    }
  }

  private void reap() {
    int[] status = new int[1];
    int pid;
    while ((pid = libc.call("waitpid", -1, status, WNOHANG_WUNTRACED_WCONTINUED)) > 0) {
      int signal = status[0] & STATUS_SIGNAL_BITS;
      if (signal != STATUS_SIGNAL_BITS) {
        exited(pid, signal, signal == 0 ? status[0] >> 8 : LinuxSignals.EXIT_BASE + signal);
      } else if (pid == programPid) {
        isProgramSuspended = status[0] != STATUS_CONTINUED;
      }
    }
  }

  private void exited(int pid, int signal, int exitCode) {
    if (pid == programPid) {
      programPid = 0;
      fatalSignal = signal;
      isProgramSuspended = false;
      stopRelaying();
    }
    CompletableFuture<Integer> exit = children.remove(pid);
    if (exit != null) {
      exit.complete(exitCode);
    }
  }
}
