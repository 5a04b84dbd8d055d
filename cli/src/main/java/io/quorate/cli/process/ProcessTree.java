package io.quorate.cli.process;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/**
 * The processes of a command: its descendants, and its orphans. An orphan is known by an inherited
 * variable, or because the CLI has adopted it. One in a session of its own is a daemon, and is left
 * running. Not thread-safe.
 */
final class ProcessTree {

  private static final long CHECK_INTERVAL_MS = 20;
  private static final int MAX_QUICK_KILLS = 100;

  private final Optional<ProcessHandle> root;
  private final String runId;
  private final BiPredicate<Long, ProcessStatus> isAdopted;
  private final long session =
      ProcessStatus.of(ProcessHandle.current().pid()).map(ProcessStatus::session).orElse(-1L);
  private final Set<ProcessHandle> running = new HashSet<>();

  /** Creates the tree of a command that is {@link #marked} with {@code runId}. */
  ProcessTree(long rootPid, String runId, BiPredicate<Long, ProcessStatus> isAdopted) {
    root = rootPid > 0 ? ProcessHandle.of(rootPid) : Optional.empty();
    this.runId = runId;
    this.isAdopted = isAdopted;
    root.ifPresent(running::add);
  }

  static Map<String, String> marked(Map<String, String> variables, String runId) {
    Map<String, String> marked = new HashMap<>(variables);
    marked.put(marker(runId), "1");
    // Programs may use this one to tell their runs apart.
    marked.put("QUORATE_RUN_ID", runId);
    return marked;
  }

  /** Each command has a variable of its own, so that a nested one does not replace it. */
  private static String marker(String runId) {
    return "QUORATE_RUN_" + runId.replace("-", "");
  }

  /**
   * Sends SIGTERM to the command, and to the others once it has exited, so that it can drain its
   * workers. Sends SIGKILL to all after the grace period or once {@code isLate}. It returns, or
   * reports an interrupt, only when all processes have exited.
   */
  void end(Duration grace, BooleanSupplier isLate) throws InterruptedException {
    long startNanos = System.nanoTime();
    InterruptedException interrupt = null;
    long kills = 0;
    Set<ProcessHandle> signalled = Set.of();
    // A process that forks and exits during one search leaves a child that only the next one finds.
    for (int emptySearches = 0; emptySearches < 2; ) {
      if (!findRunning()) {
        emptySearches++;
        continue;
      }
      emptySearches = 0;
      if (grace.minusNanos(System.nanoTime() - startNanos).isNegative() || isLate.getAsBoolean()) {
        running.forEach(ProcessHandle::destroyForcibly);
        if (++kills == 1) {
          System.err.println(
              "warning: killed the command's processes "
                  + running
                  + (isLate.getAsBoolean()
                      ? ""
                      : ", which did not exit within " + grace.toSeconds() + " s of SIGTERM"));
        } else if (kills == MAX_QUICK_KILLS) {
          System.err.println(
              "warning: waiting for processes of the command that can't be killed: " + running);
        }
      } else if (Collections.disjoint(signalled, running)) {
        // What a signalled process starts can be its clean-up, so that waits for the next round.
        signalled = root.filter(running::contains).map(Set::of).orElse(Set.copyOf(running));
        signalled.forEach(ProcessHandle::destroy);
      }
      try {
        TimeUnit.MILLISECONDS.sleep(kills < MAX_QUICK_KILLS ? CHECK_INTERVAL_MS : 1_000);
      } catch (InterruptedException e) {
        interrupt = e;
      }
    }
    if (interrupt != null) {
      throw interrupt;
    }
  }

  private boolean findRunning() {
    ProcessHandle.allProcesses().filter(this::isOrphan).forEach(running::add);
    running.removeIf(ProcessTree::hasExited);
    running.addAll(
        running.stream()
            .filter(process -> process.parent().filter(running::contains).isEmpty())
            .flatMap(ProcessHandle::descendants)
            .filter(process -> !hasExited(process))
            .toList());
    return !running.isEmpty();
  }

  private static boolean hasExited(ProcessHandle process) {
    return !process.isAlive()
        || ProcessStatus.of(process.pid())
            .map(ProcessStatus::isZombie)
            .orElseGet(() -> process.info().command().isEmpty());
  }

  private boolean isOrphan(ProcessHandle process) {
    long pid = process.pid();
    return ProcessStatus.of(pid)
        .filter(status ->
            status.session() == session
                && (isAdopted.test(pid, status)
                    || ProcessStatus.hasVariable(pid, marker(runId) + "=1")))
        .isPresent();
  }
}
