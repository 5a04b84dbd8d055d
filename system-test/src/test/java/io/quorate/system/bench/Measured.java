package io.quorate.system.bench;

import io.quorate.cli.bench.load.LoadResult;
import java.util.Locale;
import java.util.Map;

/** A load and what the servers spent on it. */
public record Measured(LoadResult load, Map<String, Long> cpuMicros) {
  public double microsPerOperation() {
    return cpuMicros.values().stream().mapToLong(Long::longValue).sum()
        / (double) load.operations();
  }

  /** The same for each process, such as {@code gateway 21.3, n1 12.0}. */
  String perProcess() {
    StringBuilder text = new StringBuilder();
    cpuMicros.forEach((name, micros) ->
        text.append(text.length() == 0 ? "" : ", ")
            .append(
                String.format(Locale.ROOT, "%s %.1f", name, micros / (double) load.operations())));
    return text.toString();
  }

  String summary() {
    return String.format(
        Locale.ROOT,
        "%,.0f/s; p50 %.2f ms, p99 %.2f ms; %.1f µs CPU each (%s), and %.1f in the generator; %d failed%s%s",
        load.perSecond(),
        load.percentileMs(50),
        load.percentileMs(99),
        microsPerOperation(),
        perProcess(),
        load.generatorMicros(),
        load.failed(),
        load.failed() == 0 ? "" : " " + load.errors(),
        load.notStarted() == 0
            ? ""
            : String.format(Locale.ROOT, "; %,d not in time", load.notStarted()));
  }
}
