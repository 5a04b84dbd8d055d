package io.quorate.system.bench;

import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.bench.compare.Figures;
import io.quorate.system.bench.compare.LargeStore;
import io.quorate.system.bench.compare.RawResults;
import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Throughput and tail latency of puts and gets, one thing changed at a time: connections, groups,
 * the size of values, the number of keys. Started by {@code system-test/scaling}.
 */
public final class Scaling {
  private static final List<String> PARTS =
      List.of("connections", "groups", "values", "keys", "layers");
  private static final int GROUPS = 4;
  private static final int CONNECTIONS = 64;

  private final boolean isQuick;
  private final boolean isLarge;
  private final DocumentTable table =
      new DocumentTable("scaling", "By HTTP, through the gateway", "Put", "Linearizable get");
  private final LayerProfile profile = new LayerProfile();
  private final RawResults raw = new RawResults("scaling");

  private Scaling(List<String> arguments) throws IOException {
    this.isQuick = arguments.contains("--quick");
    this.isLarge = arguments.contains("--large");
  }

  /**
   * Runs what is asked for.
   *
   * @param arguments {@code --quick} for short windows, {@code --large} for ten million keys,
   *     {@code --write} to update the document, and parts: connections, groups, values, keys,
   *     layers; none means all
   */
  public static void main(String[] arguments) throws Exception {
    List<String> list = Arrays.asList(arguments);
    List<String> known = List.of("--quick", "--large", "--write");
    List<String> parts = list.stream().filter(part -> !known.contains(part)).toList();
    if (!PARTS.containsAll(parts)) {
      System.err.printf("%s: not all of them are of %s, %s%n", parts, known, PARTS);
      System.exit(2);
    }
    Scaling scaling = new Scaling(list);
    for (String part : parts.isEmpty() ? PARTS : parts) {
      scaling.part(part);
    }
    System.out.println("each figure: " + scaling.raw.file());
    boolean isWritten = list.contains("--write") || (parts.isEmpty() && !scaling.isQuick);
    scaling.profile.report("layers", isWritten);
    if (isWritten && !parts.equals(List.of("layers"))) {
      scaling.table.write();
    }
  }

  private void part(String part) throws IOException, InterruptedException {
    switch (part) {
      case "connections" -> connections();
      case "groups" -> groups();
      case "values" -> values();
      case "keys" -> keys();
      case "layers" -> layers();
      default -> throw new IllegalArgumentException(part);
    }
  }

  private void connections() throws IOException, InterruptedException {
    try (QuorateSide side = QuorateSide.start("scaling", GROUPS)) {
      side.fill(LoadSpec.workload(Mix.PUTS));
      for (int connections : new int[] {1, 16, 64, 256}) {
        row(
            side,
            connections + (connections == 1 ? " connection" : " connections"),
            connections,
            LoadSpec.KEYS,
            LoadSpec.VALUE_BYTES);
      }
    }
  }

  private void groups() throws IOException, InterruptedException {
    for (int groups : new int[] {1, 4, 16, 64}) {
      try (QuorateSide side = QuorateSide.start("scaling", groups)) {
        side.fill(LoadSpec.workload(Mix.PUTS));
        row(
            side,
            groups + (groups == 1 ? " group" : " groups"),
            CONNECTIONS,
            LoadSpec.KEYS,
            LoadSpec.VALUE_BYTES);
      }
    }
  }

  private void values() throws IOException, InterruptedException {
    try (QuorateSide side = QuorateSide.start("scaling", GROUPS)) {
      for (int bytes : new int[] {16, 256, 4 << 10, 64 << 10}) {
        // Few keys of large values, or the disk would be what is measured.
        int keys = Math.min(LoadSpec.KEYS, (256 << 20) / bytes);
        side.fill(LoadSpec.workload(Mix.PUTS, keys, bytes));
        row(
            side,
            String.format(Locale.ROOT, "values of %,d bytes, %,d keys", bytes, keys),
            CONNECTIONS,
            keys,
            bytes);
      }
    }
  }

  private void keys() throws IOException, InterruptedException {
    if (isLarge) {
      LargeStore.checkDisk();
    }
    try (QuorateSide side = QuorateSide.start("scaling", GROUPS)) {
      List<Integer> sizes =
          isLarge ? List.of(10_000, 1_000_000, LargeStore.KEYS) : List.of(10_000, 1_000_000);
      for (int keys : sizes) {
        side.fill(LoadSpec.workload(Mix.PUTS, keys, LoadSpec.VALUE_BYTES));
        row(
            side,
            String.format(Locale.ROOT, "%,d keys stored", keys),
            CONNECTIONS,
            keys,
            LoadSpec.VALUE_BYTES);
      }
    }
  }

  private void row(QuorateSide side, String title, int connections, int keys, int valueBytes)
      throws IOException, InterruptedException {
    table.add(
        title,
        measure(side, title, Mix.PUTS, connections, keys, valueBytes),
        measure(side, title, Mix.GETS, connections, keys, valueBytes));
  }

  private String measure(
      QuorateSide side, String title, Mix mix, int connections, int keys, int valueBytes)
      throws IOException, InterruptedException {
    Workload workload = LoadSpec.workload(mix, keys, valueBytes);
    LoadSpec load = LoadSpec.http(mix, connections).of(workload);
    Figures figures = Figures.of(Measured.warmed(side, load, warmUp(), measured()));
    raw.add(1, title + (mix.gets() > 0 ? ", get" : ", put"), side.name(), figures);
    return figures.text();
  }

  private Duration warmUp() {
    return Duration.ofSeconds(isQuick ? 3 : 60);
  }

  private Duration measured() {
    return Duration.ofSeconds(isQuick ? 3 : 10);
  }

  /** CPU by layer, when there is a profiler. */
  private void layers() throws IOException, InterruptedException {
    if (!LayerProfile.isAvailable()) {
      return;
    }
    try (QuorateSide side = QuorateSide.start("scaling", GROUPS)) {
      side.fill(LoadSpec.workload(Mix.PUTS));
      for (Mix mix : List.of(Mix.PUTS, Mix.GETS)) {
        LoadSpec load = LoadSpec.http(mix, CONNECTIONS);
        Measured.warmUp(side, load, warmUp());
        var unused =
            profile.add(
                mix.gets() > 0 ? "get" : "put",
                side.pids(),
                () -> Measured.once(side, load, measured()),
                result -> result.load().operations());
      }
    }
  }
}
