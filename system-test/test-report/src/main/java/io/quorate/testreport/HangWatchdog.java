package io.quorate.testreport;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import org.jspecify.annotations.Nullable;

/**
 * Prints the stacks of all threads when a test class makes no progress, and then gives up. JUnit's
 * timeout only interrupts a test, so a test that ignores interrupts would otherwise hang without a
 * trace.
 *
 * <p>Used by the thread that runs the tests; it prints on a thread of its own.
 */
final class HangWatchdog {
  private final Timer timer = new Timer("hang-watchdog", true);
  private final Duration patience;
  private final Runnable giveUp;
  private @Nullable TimerTask alarm;

  HangWatchdog(Duration patience, Runnable giveUp) {
    this.giveUp = giveUp;
    this.patience = patience;
  }

  /** Starts the wait again, now for the named test. */
  void watch(String test, PrintStream console) {
    stop();
    alarm =
        new TimerTask() {
          @Override
          public void run() {
            console.print("HANGS " + test + ". The threads are:\n" + stacks());
            console.flush();
            giveUp.run();
          }
        };
    timer.schedule(alarm, patience.toMillis());
  }

  void stop() {
    if (alarm != null) {
      alarm.cancel();
      timer.purge();
    }
  }

  private static String stacks() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces().entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(Thread::getName)))
        .forEach(thread -> {
          text.append(thread.getKey().getName()).append('\n');
          for (StackTraceElement frame : thread.getValue()) {
            text.append("  at ").append(frame).append('\n');
          }
        });
    return text.toString();
  }
}
