package io.quorate.system.bench.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** What clients have observed in a period: the sum of the reports of their processes. */
final class Tally {
  final Histogram updateNanos = new Histogram(3);
  final Map<String, Long> errors = new TreeMap<>();
  final Map<String, Long> wrong = new TreeMap<>();
  long cancelledWatches;
  long deposedPlanes;
  long listedBytes;

  void add(JsonNode report) {
    report
        .required("update_micros")
        .forEach(micros -> updateNanos.recordValue(1_000 * micros.asLong()));
    addCounts(report.required("errors"), errors);
    addCounts(report.required("wrong"), wrong);
    cancelledWatches += report.required("cancelled_watches").asLong();
    deposedPlanes += report.required("deposed").size();
    listedBytes += report.required("listed_bytes").asLong();
  }

  private static void addCounts(JsonNode counts, Map<String, Long> sums) {
    counts
        .properties()
        .forEach(count -> sums.merge(count.getKey(), count.getValue().asLong(), Long::sum));
  }

  long errorCount() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }
}
