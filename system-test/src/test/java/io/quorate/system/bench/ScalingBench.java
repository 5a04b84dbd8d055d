package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.workload.Mix;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Puts and gets over HTTP, with one parameter changed at a time. */
@CommandLine.Command(
    name = "scaling",
    description =
        "Vary the number of groups, the size of values or the number of keys (about 10 minutes each).")
final class ScalingBench extends Benchmark {
  private static final int GROUPS = 4;
  private static final int CONNECTIONS = 64;
  private static final int LARGE_KEYS = 10_000_000;

  enum Part {
    GROUPS,
    VALUES,
    KEYS
  }

  @Mixin final MeasuringLoop loop = new MeasuringLoop();

  @Option(
      names = "--large",
      description = "Also store ten million keys, which need about 45 GiB of disk.")
  boolean isLarge;

  @Parameters(
      paramLabel = "PART",
      description = "Vary these of groups, values, keys. The default is keys.")
  List<Part> parts = List.of(Part.KEYS);

  private final ResultTable table =
      new ResultTable(
          "Setup",
          "Puts/s",
          "Put p50 / p99, ms",
          "Put CPU, µs",
          "Gets/s",
          "Get p50 / p99, ms",
          "Get CPU, µs");

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(1)
        .plusKeys(isLarge ? LARGE_KEYS : 1_000_000)
        .plusDisk(parts.contains(Part.VALUES) ? LoadSelection.LARGE_VALUES_GIB : 0);
  }

  @Override
  void measure() throws IOException, InterruptedException {

    for (Part part : parts) {
      switch (part) {
        case GROUPS -> groups();
        case VALUES -> values();
        case KEYS -> keys();
      }
    }
    print(table);
  }

  private void groups() throws IOException, InterruptedException {
    for (int groups : new int[] {1, 4, 16, 64}) {
      try (Side side = QuorateSide.start("scaling", groups)) {
        row(
            side,
            groups + (groups == 1 ? " group" : " groups"),
            LoadSpec.KEYS,
            LoadSpec.VALUE_BYTES);
      }
    }
  }

  private void values() throws IOException, InterruptedException {
    try (Side side = QuorateSide.start("scaling", GROUPS)) {
      for (int bytes : new int[] {16, 4 << 10, 64 << 10}) {
        // Few keys of large values, or the disk would be what is measured.
        int keys = Math.min(LoadSpec.KEYS, (256 << 20) / bytes);
        row(side, cell("Values of %,d bytes, %,d keys", bytes, keys), keys, bytes);
      }
    }
  }

  private void keys() throws IOException, InterruptedException {
    try (Side side = QuorateSide.start("scaling", GROUPS)) {
      for (int keys = LoadSpec.KEYS; keys <= (isLarge ? LARGE_KEYS : 1_000_000); keys *= 10) {
        row(side, cell("%,d keys", keys), keys, LoadSpec.VALUE_BYTES);
      }
    }
  }

  private void row(Side side, String title, int keys, int valueBytes)
      throws IOException, InterruptedException {
    side.fill(LoadSpec.workload(Mix.PUTS, keys, valueBytes));
    List<String> cells = new ArrayList<>(List.of(title));
    for (Mix mix : List.of(Mix.PUTS, Mix.GETS)) {
      LoadSpec load = LoadSpec.http(mix, CONNECTIONS).of(LoadSpec.workload(mix, keys, valueBytes));
      Turns turns =
          loop.measure(
                  title + (mix.puts() > 0 ? ", puts" : ", gets"),
                  List.of(Subject.of(side.name(), side, load)),
                  loop.plan())
              .get(0);
      cells.addAll(List.of(turns.rate(), turns.median().latency(), turns.median().cpu()));
    }
    table.add(cells.toArray(String[]::new));
  }
}
