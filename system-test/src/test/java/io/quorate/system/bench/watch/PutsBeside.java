package io.quorate.system.bench.watch;

import io.quorate.cli.bench.workload.Mix;
import io.quorate.system.bench.DocumentTable;
import io.quorate.system.bench.Measured;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.bench.Slices;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/** Puts while others watch other keys, and under ids: who is not watched should not pay. */
final class PutsBeside {
  private static final int WATCHES = 100;
  private static final double LEAST_RATIO = 0.95;
  private static final double LEAST_RATIO_OF_ALL = 0.9;

  private final boolean isQuick;
  private final DocumentTable table;

  PutsBeside(boolean isQuick) throws IOException {
    this.isQuick = isQuick;
    this.table = new DocumentTable("watch-puts", "Load", "Puts", "Target", "");
  }

  DocumentTable run() throws IOException, InterruptedException {
    LoadSpec plain = LoadSpec.http(Mix.PUTS, 64);
    LoadSpec named = plain.of(plain.workload().withRequestIds(true));
    try (QuorateSide side = QuorateSide.start("watch-puts")) {
      side.fill(plain.workload());
      var unused =
          Measured.warmed(side, named, Duration.ofSeconds(isQuick ? 6 : 60), Duration.ofSeconds(1));
      add(
          "HTTP put, 64 connections, with 100 watches of other prefixes and without",
          new Slices(side, plain, slice()),
          side,
          LEAST_RATIO);
      add(
          "the same, each put with a request id and 100 watches, and with neither",
          new Slices(side, named, side, plain, slice()),
          side,
          LEAST_RATIO_OF_ALL);
    }
    return table;
  }

  private Duration slice() {
    return Duration.ofSeconds(isQuick ? 2 : 6);
  }

  private void add(String name, Slices slices, QuorateSide side, double least)
      throws IOException, InterruptedException {
    for (int pair = 0; pair < (isQuick ? 2 : 5); pair++) {
      slices.without();
      try (OpenWatches audience = elsewhere(side)) {
        slices.with();
        audience.requireAll();
      }
    }
    table.add(
        name,
        slices.text(),
        String.format(Locale.ROOT, "≥ %.2f ×", least),
        slices.ratio() >= least ? "met" : "not met");
  }

  private static OpenWatches elsewhere(QuorateSide side) throws IOException, InterruptedException {
    Arrivals none = new Arrivals(WATCHES, 1);
    return new OpenWatches(
        none,
        loop ->
            new SseWatchers(
                loop,
                side.cluster().url(),
                side.authorization(),
                WATCHES,
                watcher -> "prefix=elsewhere/" + watcher + "/",
                none));
  }
}
