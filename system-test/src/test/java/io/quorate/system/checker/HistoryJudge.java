package io.quorate.system.checker;

import io.quorate.system.checker.transaction.Anomaly;
import io.quorate.system.checker.transaction.CounterChecker;
import io.quorate.system.checker.transaction.TransactionChecker;
import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.transaction.TransactionRecorder;
import io.quorate.system.workload.watch.WatchHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs all checkers that apply to the history of a workload. Pure. */
public final class HistoryJudge {

  /**
   * What was found.
   *
   * @param lost acknowledged writes that are not there
   * @param violations of linearizability, of the order of revisions, or by scans
   * @param unknown verdicts that a search gave up
   */
  public record Findings(List<String> lost, List<String> violations, List<String> unknown) {

    public static Findings none() {
      return new Findings(List.of(), List.of(), List.of());
    }

    public boolean isEmpty() {
      return lost.isEmpty() && violations.isEmpty() && unknown.isEmpty();
    }

    public Findings and(Findings other) {
      return new Findings(
          joined(lost, other.lost),
          joined(violations, other.violations),
          joined(unknown, other.unknown));
    }

    private static List<String> joined(List<String> some, List<String> others) {
      List<String> all = new ArrayList<>(some);
      all.addAll(others);
      return all;
    }
  }

  private HistoryJudge() {}

  public static Findings judge(Recorder recorder, LoadKeys keys, Map<String, String> stored) {
    List<Operation> history = recorder.all();
    var scans = recorder.scans();
    List<String> violations = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    List<Operation> withScans = new ArrayList<>(history);
    withScans.addAll(ScanSnapshots.asReads(history, scans));
    for (Verdict verdict : new LinearizabilityChecker().failures(withScans)) {
      (verdict instanceof Verdict.Unknown ? unknown : violations).add(verdict.toString());
    }
    violations.addAll(RevisionOrder.contradictions(history, scans, keys::groupOf));
    violations.addAll(ScanSnapshots.contradictions(history, scans));
    return new Findings(FinalReads.contradictions(history, stored), violations, unknown);
  }

  public static Findings judge(TransactionRecorder recorder, Map<String, String> stored) {
    List<String> violations = new ArrayList<>();
    for (Anomaly anomaly : new TransactionChecker().anomalies(recorder.with(stored))) {
      violations.add(anomaly.toString());
    }
    violations.addAll(CounterChecker.contradictions(recorder.increments(), stored));
    return new Findings(List.of(), violations, List.of());
  }

  public static Findings judge(ExpiryRecorder recorder, LoadKeys keys) {
    List<String> violations = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (Verdict verdict : ExpiryChecker.failures(recorder)) {
      (verdict instanceof Verdict.Unknown ? unknown : violations).add(verdict.toString());
    }
    violations.addAll(ExpiryChecker.contradictions(recorder, keys::groupOf));
    return new Findings(List.of(), violations, unknown);
  }

  public static Findings judge(
      List<WatchHistory> watchers,
      WatchJudge.Histories histories,
      LoadKeys keys,
      Map<String, String> stored,
      Map<String, Long> givenUp) {
    return new Findings(
        List.of(),
        WatchJudge.contradictions(watchers, histories, keys, stored, givenUp),
        List.of());
  }
}
