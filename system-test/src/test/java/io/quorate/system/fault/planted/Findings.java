package io.quorate.system.fault.planted;

import io.quorate.system.checker.ExpiryChecker;
import io.quorate.system.checker.FinalReads;
import io.quorate.system.checker.LinearizabilityChecker;
import io.quorate.system.checker.Verdict;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.history.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The violations that the detectors found in one run of a scenario. */
final class Findings {
  private final Map<Detector, List<String>> violations = new EnumMap<>(Detector.class);

  void add(Detector judge, String violation) {
    violations.computeIfAbsent(judge, j -> new ArrayList<>()).add(violation);
  }

  /** Only a violation counts. An undecided search proves nothing, and fails the test. */
  void judgeOrder(Collection<Operation> history) {
    for (Verdict verdict : new LinearizabilityChecker().failures(history)) {
      add(Detector.LINEARIZABILITY, decided(verdict));
    }
  }

  void judgeExpiry(ExpiryRecorder recorder, LoadKeys keys) {
    ExpiryChecker.failures(recorder).forEach(verdict -> add(Detector.EXPIRY, decided(verdict)));
    ExpiryChecker.contradictions(recorder, keys::groupOf)
        .forEach(text -> add(Detector.EXPIRY, text));
  }

  private static String decided(Verdict verdict) {
    if (!(verdict instanceof Verdict.Violation)) {
      throw new AssertionError("not decided: " + verdict);
    }
    return verdict.toString();
  }

  void judgeFinalState(Collection<Operation> history, Map<String, String> stored) {
    FinalReads.contradictions(history, stored).forEach(text -> add(Detector.FINAL_READS, text));
  }

  boolean isBy(Detector judge) {
    return violations.containsKey(judge);
  }

  boolean isNothing() {
    return violations.isEmpty();
  }

  /** One violation of each judge, shortened. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    violations.forEach((judge, all) -> {
      String first = all.get(0);
      text.append("\n  ").append(judge).append(" (").append(all.size()).append("): ");
      text.append(first, 0, Math.min(first.length(), 1_500));
    });
    return text.toString();
  }
}
