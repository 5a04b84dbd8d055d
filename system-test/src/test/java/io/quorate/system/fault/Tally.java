package io.quorate.system.fault;

import io.quorate.system.checker.HistoryJudge;
import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.transaction.Increment;
import io.quorate.system.workload.transaction.Transaction;
import io.quorate.system.workload.transaction.TransactionRecorder;
import io.quorate.system.workload.watch.WatchHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sums up the results of the stretches. The first problem ends a run, because later results would
 * mean little.
 */
final class Tally {
  private final long seed;
  private final long startNanos = System.nanoTime();
  private final Map<String, Long> operations = new TreeMap<>();
  private final List<RunResult.Stretch> stretches = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private HistoryJudge.Findings findings = HistoryJudge.Findings.none();
  private long scans;
  private long agreements;

  Tally(long seed) {
    this.seed = seed;
  }

  void count(ExpiryRecorder recorder) {
    count(recorder.operations());
    operations.merge("Lease Granted", (long) recorder.leases().size(), Long::sum);
  }

  void count(List<WatchHistory> watchers) {
    long gaps = watchers.stream().mapToLong(WatchHistory::gaps).sum();
    operations.merge("Watch ReadAnew", gaps, Long::sum);
  }

  void count(Recorder recorder) {
    scans += recorder.scans().size();
    for (Operation operation : recorder.all()) {
      String action = operation.action().getClass().getSimpleName();
      String result = operation.result().getClass().getSimpleName();
      operations.merge(action + " " + result, 1L, Long::sum);
    }
  }

  void count(TransactionRecorder recorder) {
    for (Transaction transaction : recorder.transactions()) {
      operations.merge("Transaction " + transaction.fate(), 1L, Long::sum);
    }
    for (Increment increment : recorder.increments()) {
      operations.merge("Increment " + increment.fate(), 1L, Long::sum);
    }
  }

  void add(RunResult.Stretch stretch) {
    stretches.add(stretch);
  }

  void add(HistoryJudge.Findings more) {
    findings = findings.and(more);
    more.lost().forEach(text -> problems.add("lost: " + text));
    more.violations().forEach(text -> problems.add("violation: " + text));
    more.unknown().forEach(text -> problems.add("verdict unknown: " + text));
  }

  void lost(String text) {
    add(new HistoryJudge.Findings(List.of(text), List.of(), List.of()));
  }

  void agreed(int groups) {
    agreements += groups;
  }

  void problem(String text) {
    problems.add(text);
  }

  int faults() {
    return stretches.stream().mapToInt(stretch -> stretch.faults().size()).sum();
  }

  boolean goesOn() {
    return problems.isEmpty();
  }

  RunResult outcome() {
    long seconds = (System.nanoTime() - startNanos) / 1_000_000_000L;
    return new RunResult(
        seed,
        Map.copyOf(operations),
        scans,
        List.copyOf(stretches),
        agreements,
        findings,
        List.copyOf(problems),
        seconds);
  }
}
