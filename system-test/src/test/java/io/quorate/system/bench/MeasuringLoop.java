package io.quorate.system.bench;

import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The loop of all benchmarks, and its options. It warms each subject up, and then measures the
 * subjects in turns, so that a change of the machine's speed affects all of them. For one thread.
 */
public final class MeasuringLoop {
  /** Large values stall at snapshots and write-backs, which a short turn can miss. */
  private static final int LARGE_VALUE_FACTOR = 3;

  @Option(
      names = "--turns",
      paramLabel = "N",
      description = "The measured turns of each system (${DEFAULT-VALUE}).")
  int turns = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "The length of a turn (${DEFAULT-VALUE}). Large values take three times as long.")
  int seconds = 10;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "The longest warm-up for a load (${DEFAULT-VALUE}). It takes at least 33 to become warm.")
  int warmUpSeconds = 180;

  @Option(
      names = "--quick",
      description = "Measure briefly, with less precision. This overrides the lengths and turns.")
  boolean isQuick;

  @Mixin final LayerProfile profile = new LayerProfile();

  /** By this time, the servers have begun the checkpoints for all writes so far. */
  private long checkpointsDueNanos = System.nanoTime();

  /**
   * The turns of each subject.
   *
   * @param isSettled whether a turn waits for the background work that another subject has left
   */
  public record Plan(int turns, Duration length, boolean isSettled) {
    public Plan {
      if (turns < 1 || length.toSeconds() < 1) {
        throw new IllegalArgumentException("--turns and --seconds must be at least 1");
      }
    }

    public Duration total() {
      return length.multipliedBy(turns);
    }
  }

  /** The plan that the options select. */
  public Plan plan() {
    return new Plan(isQuick ? 1 : turns, Duration.ofSeconds(isQuick ? 3 : seconds), true);
  }

  Plan plan(LoadSpec load) {
    int factor = load.hasLargeValues() ? LARGE_VALUE_FACTOR : 1;
    return new Plan(plan().turns(), plan().length().multipliedBy(factor), true);
  }

  public Duration warmUpLimit() {
    return Duration.ofSeconds(isQuick ? 6 : Math.max(WarmUp.SLICE.toSeconds(), warmUpSeconds));
  }

  /**
   * Applies a load until its CPU time per operation is flat, and returns whether it got there. With
   * --profile, it then profiles the load under this title.
   */
  public boolean warmUp(String title, Subject subject) throws IOException, InterruptedException {
    boolean isWarm = WarmUp.run(subject, warmUpLimit());
    if (profile.isEnabled() && subject.hasCompilers()) {
      // The profiler costs CPU time, so its turn is not among the measured ones.
      var _ =
          profile.run(
              title + ", " + subject.name(),
              subject.pids(),
              () -> subject.run(plan().length()),
              turn -> turn.load().operations());
    }
    loadEnded(subject);
    return isWarm;
  }

  /** Returns the turns of the subjects, in their order. */
  public List<Turns> measure(String title, List<Subject> subjects, Plan plan)
      throws IOException, InterruptedException {
    System.out.println(title);
    List<Turns> results = new ArrayList<>();
    // The first subject warms up last, so that its first turn follows only its own load.
    for (int i = subjects.size() - 1; i >= 0; i--) {
      results.add(0, new Turns(new ArrayList<>(), warmUp(title, subjects.get(i))));
    }
    int previous = 0;
    for (int turn = 0; turn < plan.turns(); turn++) {
      for (int i = 0; i < subjects.size(); i++) {
        // Each turn begins with another subject.
        int next = (turn + i) % subjects.size();
        if (plan.isSettled() && next != previous) {
          settle(subjects);
        }
        previous = next;
        results.get(next).all().add(once("turn " + (turn + 1), subjects.get(next), plan.length()));
      }
    }
    return results;
  }

  /** Measures one turn at once, whether the subject is warm or not. */
  Figures once(String label, Subject subject, Duration length)
      throws IOException, InterruptedException {
    Measured result = subject.run(length);
    loadEnded(subject);
    System.out.println("  " + label + ", " + subject.name() + ": " + result.summary());
    return Figures.of(result);
  }

  private void loadEnded(Subject subject) {
    if (subject.hasCheckpoints()) {
      checkpointsDueNanos = System.nanoTime() + CpuMeter.CHECKPOINT_DELAY.toNanos();
    }
  }

  /** Waits for background work, so that no subject pays for what the previous one has left. */
  void settle(List<Subject> subjects) throws IOException, InterruptedException {
    TimeUnit.NANOSECONDS.sleep(checkpointsDueNanos - System.nanoTime());
    Map<String, Long> pids = new LinkedHashMap<>();
    for (Subject subject : subjects) {
      subject.pids().forEach((process, pid) -> pids.put(subject.name() + " " + process, pid));
    }
    CpuMeter.awaitIdle(pids);
    WriteBack.await();
  }
}
