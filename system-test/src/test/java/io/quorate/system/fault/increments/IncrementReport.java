package io.quorate.system.fault.increments;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The figures of a run, as the document shows them. */
final class IncrementReport {
  private IncrementReport() {}

  static String of(IncrementOutcome outcome, String conditions) {
    List<String> lines = new ArrayList<>();
    lines.add(conditions);
    lines.add("");
    lines.add("| Measure | Figure |");
    lines.add("|---|---|");
    lines.add(
        row(
            "Increments answered",
            String.format(Locale.ROOT, "%,d of %,d", outcome.answered(), outcome.wanted())));
    lines.add(
        row(
            "Sum of the %s counters at the end".formatted(outcome.counters().size()),
            String.format(Locale.ROOT, "%,d", outcome.sum())));
    lines.add(row("Killed", inWords(outcome.kills())));
    lines.add(
        row(
            "Sent again",
            String.format(
                Locale.ROOT, "%,d times: %s", outcome.resent(), inWords(outcome.resends()))));
    lines.add(
        row(
            "Problems",
            outcome.problems().isEmpty() ? "none" : String.join("; ", outcome.problems())));
    return String.join("\n", lines);
  }

  private static String inWords(Map<String, Integer> counts) {
    List<String> parts = new ArrayList<>();
    new TreeMap<>(counts)
        .forEach((what, count) -> parts.add(String.format(Locale.ROOT, "%s %,d", what, count)));
    return String.join(", ", parts);
  }

  private static String row(String measure, String figure) {
    return "| " + measure + " | " + figure + " |";
  }
}
