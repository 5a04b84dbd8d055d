package io.quorate.system.bench.age;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.Figures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The samples of one figure in each tenth of a run. Tenths are numbered from 1. */
final class Trend {
  static final int TENTHS = 10;

  enum Kind {
    /** The median counts, so that a slice that meets a snapshot does not decide. */
    COST,
    /** The mean counts, because sizes rise and fall. */
    SIZE
  }

  private static final double MAX_COST_GROWTH = 1.2;
  private static final double MAX_LATE_SIZE_GROWTH = 1.1;

  private final Kind kind;
  private final Map<Integer, List<Double>> samples = new HashMap<>();

  Trend(Kind kind) {
    this.kind = kind;
  }

  void add(int tenth, double sample) {
    samples.computeIfAbsent(tenth, key -> new ArrayList<>()).add(sample);
  }

  double at(int tenth) {
    return switch (kind) {
      case COST -> Figures.median(samples.get(tenth), sample -> sample);
      case SIZE ->
          samples.get(tenth).stream().mapToDouble(sample -> sample).average().orElseThrow();
    };
  }

  DoubleStream values() {
    return IntStream.rangeClosed(1, TENTHS).mapToDouble(this::at);
  }

  double lastToFirst() {
    return at(TENTHS) / at(1);
  }

  /** A size may grow at first, while caches and bounded tables fill. */
  private double lateGrowth() {
    return (at(8) + at(9) + at(10)) / (at(5) + at(6) + at(7));
  }

  boolean isLevel() {
    return kind == Kind.COST
        ? lastToFirst() <= MAX_COST_GROWTH
        : lateGrowth() <= MAX_LATE_SIZE_GROWTH;
  }

  String growth() {
    return kind == Kind.COST
        ? cell("the last tenth is %.2f of the first (limit %.1f)", lastToFirst(), MAX_COST_GROWTH)
        : cell(
            "tenths 8 to 10 are %.2f of 5 to 7 (limit %.1f)", lateGrowth(), MAX_LATE_SIZE_GROWTH);
  }

  static String format(double value) {
    return value < 100 ? cell("%.1f", value) : cell("%,.0f", value);
  }
}
