package io.quorate.system.bench.fleet;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.CpuMeter;
import io.quorate.system.bench.ProcessUsage;
import io.quorate.system.bench.fleet.FleetResults.Case;
import io.quorate.system.bench.fleet.FleetResults.Outcome;
import io.quorate.system.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The situations in which running planes are measured. Each fails if its watches don't recover. */
record FleetParts(
    FleetOptions options,
    Path program,
    FleetStore store,
    Planes planes,
    FleetResults results,
    int size) {
  /** The tenants beside the fleet: the lister, and the real planes. */
  static final int OTHER_TENANTS = 1 + RealPlanes.COUNT;

  /** Long enough for a controller manager to miss its deadline of ten seconds. */
  private static final int AFTERMATH_SECONDS = 12;

  private interface Period {
    /** Returns a remark. */
    String run() throws IOException, InterruptedException;
  }

  /** Prepares a part, measures it, and adds its row. */
  void measure(Case measured) throws IOException, InterruptedException {
    switch (measured.part()) {
      case IDLE ->
          steady(
              measured,
              () -> {
                TimeUnit.SECONDS.sleep(options.seconds);
                return "";
              });
      case KUBERNETES ->
          steady(
              measured,
              () -> {
                RealPlanes.run(options.realPlane, store, size + 2);
                return "All real planes passed.";
              });
      case LIST -> besideLists(measured);
      case NODE -> {
        long start = begin(measured);
        store.killLeader();
        recover(measured, start, "");
        store.restartLeader();
        // The node compiles its code and catches up, which the next part should not pay for.
        aftermath();
      }
      case GATEWAY -> {
        long start = begin(measured);
        store.crash();
        recover(measured, start, "");
      }
      case RESTART -> restart(measured);
      case MEMORY -> throw new IllegalArgumentException("this part runs without the planes");
    }
  }

  /** Starts a new tally, and returns the time. */
  private long begin(Case measured) throws IOException {
    results.check("before " + measured, planes.takeTally());
    return System.nanoTime();
  }

  private void steady(Case measured, Period period) throws IOException, InterruptedException {
    long start = begin(measured);
    CpuMeter meter = new CpuMeter(store.pids());
    String remark = period.run();
    store.checkAlive();
    Map<String, Long> micros = new HashMap<>(meter.usedMicros());
    double elapsedMicros = 1e6 * secondsSince(start);
    String cores =
        cell("%.2f", micros.values().stream().mapToLong(Long::longValue).sum() / elapsedMicros);
    if (micros.containsKey("gateway")) {
      micros.keySet().removeIf(process -> !process.startsWith("gateway"));
      long ofGateways = micros.values().stream().mapToLong(Long::longValue).sum();
      cores += cell(" (%.2f)", ofGateways / elapsedMicros);
    }
    Outcome outcome = new Outcome(FleetResults.NONE, cores, residentMib(), remark);
    results.add(measured, outcome, planes.takeTally());
    // A watch that has silently stopped must not pass as a cheap one.
    planes.awaitWatches(options.patience());
  }

  private void besideLists(Case measured) throws IOException, InterruptedException {
    try (Planes lister = new Planes(program, store, store.backends())) {
      lister.startLister(size + 1, options.listMegabytes);
      steady(
          measured,
          () -> {
            results.check("the lister's start", lister.takeTally());
            TimeUnit.SECONDS.sleep(options.seconds);
            Tally lists = lister.takeTally();
            results.check("the lister", lists);
            return cell(
                "The lister got %,.0f MB/s and %,d errors.",
                lists.listedBytes / 1e6 / options.seconds, lists.errorCount());
          });
    }
  }

  private void restart(Case measured) throws IOException, InterruptedException {
    long pid = store.prepareStop();
    // The load balancer must notice a new server, and an operator would wait for that too.
    aftermath();
    long start = begin(measured);
    ProcessHandle.of(pid).orElseThrow(() -> new IOException("the server has exited")).destroy();
    Await.until(
        "the server stops",
        options.patience(),
        () -> ProcessUsage.hasEnded(pid),
        hasEnded -> hasEnded);
    String remark = cell("The stop took %.1f s.", secondsSince(start));
    long stopped = System.nanoTime();
    store.startStopped();
    recover(measured, stopped, remark);
  }

  private void recover(Case measured, long sinceNanos, String remark)
      throws IOException, InterruptedException {
    planes.awaitWatches(options.patience());
    String back = cell("%.1f s", secondsSince(sinceNanos));
    aftermath();
    store.checkAlive();
    results.add(
        measured, new Outcome(back, FleetResults.NONE, residentMib(), remark), planes.takeTally());
  }

  private void aftermath() throws InterruptedException {
    TimeUnit.SECONDS.sleep(Math.min(options.seconds, AFTERMATH_SECONDS));
  }

  private String residentMib() throws IOException {
    long bytes = 0;
    for (long pid : store.pids().values()) {
      bytes += ProcessUsage.residentBytes(pid);
    }
    return cell("%,d", bytes >> 20);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
