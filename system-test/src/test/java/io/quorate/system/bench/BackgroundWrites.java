package io.quorate.system.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.TenantLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** Writes at a steady rate, also while a job of the cluster runs, and how long they take. */
final class BackgroundWrites {
  private static final int WRITERS = 16;
  private static final Duration SLICE = Duration.ofSeconds(2);

  /** Of each slice, which does not count: the first requests of connections take longer. */
  private static final Duration START = Duration.ofMillis(500);

  private final DevCluster cluster;
  private final Jobs jobs;
  private final int perSecond;
  private final Map<String, Long> errors = new TreeMap<>();
  private boolean isWarm;

  /**
   * How it went.
   *
   * @param job as the admin API has it at its end
   */
  record Run(double seconds, Histogram nanos, JsonNode job) {}

  BackgroundWrites(DevCluster cluster, int perSecond) {
    this.cluster = cluster;
    this.jobs = new Jobs(cluster.admin());
    this.perSecond = perSecond;
  }

  /** Writes at full speed, and then at the steady rate, whose small batches take other paths. */
  void warmUp(MeasuringLoop loop) throws IOException, InterruptedException {
    isWarm =
        loop.warmUp(
            "Writes at full speed",
            Subject.of(
                cluster, length -> load(LoadPlans.closed(TenantLoad.PUTS, 2 * WRITERS, length))));
    isWarm &=
        loop.warmUp(
            "Steady writes",
            Subject.of(
                cluster,
                length -> load(LoadPlans.atRate(perSecond, TenantLoad.PUTS, WRITERS, length))));
  }

  Histogram run(Duration length) throws IOException, InterruptedException {
    LoadResult result = load(LoadPlans.atRate(perSecond, TenantLoad.PUTS, WRITERS, START, length));
    result.errors().forEach((code, count) -> errors.merge(code, count, Long::sum));
    return result.latency();
  }

  /** With a new token, since a job may take longer than one is valid. */
  private LoadResult load(LoadPlan plan) throws IOException, InterruptedException {
    return TenantLoad.ofDefault(cluster).run(cluster.url(), plan);
  }

  /** Begins a job with a request, and writes until it has ended. */
  Run during(String path, String body) throws IOException, InterruptedException {
    return during(path, body, () -> run(SLICE));
  }

  /** Writes without a job, in the same slices and with the same requests between them. */
  Histogram alone(Duration length, Run ended) throws IOException, InterruptedException {
    Histogram nanos = new Histogram(3);
    for (long left = length.dividedBy(SLICE); left > 0; left--) {
      nanos.add(run(SLICE));
      var _ = jobs.get(ended.job().required("job_id").asText());
    }
    return nanos;
  }

  /** The same as {@link #during} without writes. */
  Run without(String path, String body) throws IOException, InterruptedException {
    return during(
        path,
        body,
        () -> {
          Thread.sleep(Jobs.CHECK_INTERVAL_MS);
          return new Histogram(3);
        });
  }

  private interface Slice {
    Histogram run() throws IOException, InterruptedException;
  }

  private Run during(String path, String body, Slice slice)
      throws IOException, InterruptedException {
    System.out.println("running the job of " + path);
    long start = System.nanoTime();
    String id = jobs.start(path, body);
    Histogram nanos = new Histogram(3);
    JsonNode state;
    do {
      nanos.add(slice.run());
      state = jobs.get(id);
    } while (!Jobs.hasEnded(state));
    return new Run((System.nanoTime() - start) / 1e9, nanos, state);
  }

  /** An empty table for the phases of a run, with a note on the writes that have failed so far. */
  ResultTable table() {
    ResultTable table = new ResultTable("Phase", "Duration", "Write p50 / p99, ms");
    table.note(
        errors.isEmpty() ? "No write failed." : "Failed writes, not retried: " + errors + ".");
    if (!isWarm) {
      table.note(WarmUp.UNFINISHED);
    }
    return table;
  }
}
