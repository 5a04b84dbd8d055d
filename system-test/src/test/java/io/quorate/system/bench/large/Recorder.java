package io.quorate.system.bench.large;

import static io.quorate.system.harness.ResultTable.cell;

import java.util.Map;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Collectors;

/** Takes the figures of one round at one size, and prints each at once. */
public record Recorder(ObjDoubleConsumer<Quantity> results) {

  /** Records the time from {@code startNanos} until now. */
  void elapsed(Quantity quantity, long startNanos, Map<String, Long> cpuMicros) {
    String cpu =
        cpuMicros.entrySet().stream()
            .map(process -> cell("%s %.1f", process.getKey(), process.getValue() / 1e6))
            .collect(Collectors.joining(", "));
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    add(quantity, seconds, cpu.isEmpty() ? "" : "; CPU seconds: " + cpu);
  }

  void add(Quantity quantity, double value, String details) {
    results.accept(quantity, value);
    System.out.println("  " + quantity.title + ": " + quantity.format(value) + details);
  }
}
