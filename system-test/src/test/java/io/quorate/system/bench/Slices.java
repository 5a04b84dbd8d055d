package io.quorate.system.bench;

import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The same load again and again, with something and without by turns, so that a machine that is
 * slower for a while is slower for both.
 */
public final class Slices {
  private final Side side;
  private final LoadSpec load;
  private final Side plainSide;
  private final LoadSpec plain;
  private final Duration slice;
  private final List<Double> with = new ArrayList<>();
  private final List<Double> without = new ArrayList<>();
  private final List<Double> p99With = new ArrayList<>();
  private final List<Double> p99Without = new ArrayList<>();
  private final List<Double> cpuWith = new ArrayList<>();
  private final List<Double> cpuWithout = new ArrayList<>();

  /** By turns the same load. */
  public Slices(Side side, LoadSpec load, Duration slice) {
    this(side, load, side, load, slice);
  }

  /**
   * By turns two loads, or two sides.
   *
   * @param plainSide under the load without
   * @param plain the load without
   */
  public Slices(Side side, LoadSpec load, Side plainSide, LoadSpec plain, Duration slice) {
    this.side = side;
    this.load = load;
    this.plainSide = plainSide;
    this.plain = plain;
    this.slice = slice;
  }

  public void with() throws IOException, InterruptedException {
    add(side, load, with, p99With, cpuWith);
  }

  public void without() throws IOException, InterruptedException {
    add(plainSide, plain, without, p99Without, cpuWithout);
  }

  private void add(
      Side at, LoadSpec turn, List<Double> rates, List<Double> p99s, List<Double> cpuMicros)
      throws IOException, InterruptedException {
    Measured measured = Measured.once(at, turn, slice);
    rates.add(measured.load().perSecond());
    p99s.add(measured.load().percentileMs(99));
    cpuMicros.add(measured.microsPerOperation());
  }

  /** With by without. */
  public double ratio() {
    return mean(with) / mean(without);
  }

  public String text() {
    return String.format(
        Locale.ROOT,
        "%,.0f/s, p99 %.1f ms, %.1f µs CPU each with; %,.0f/s, p99 %.1f ms, %.1f µs without: %.2f ×",
        mean(with),
        median(p99With),
        median(cpuWith),
        mean(without),
        median(p99Without),
        median(cpuWithout),
        ratio());
  }

  /** Of rates: a median would leave out what costs only now and then, as the export of spans. */
  private static double mean(List<Double> rates) {
    return rates.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
  }

  private static double median(List<Double> rounds) {
    List<Double> sorted = rounds.stream().sorted().toList();
    int half = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(half)
        : (sorted.get(half - 1) + sorted.get(half)) / 2;
  }
}
