package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.Python;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the job queue of the manual's examples. */
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.MANUAL)
final class JobQueueIT {
  private static final int WORKERS = 5;
  private static final int JOBS = 60;

  /**
   * Follows the recipe: prints each job that the worker does, and each transaction that it loses.
   */
  private static final String OBSERVED =
      """
      commit = client.transaction
      def observed(**parts):
          result = commit(**parts)
          if not result.succeeded:
              print("lost", flush=True)
          return result
      client.transaction = observed
      def handle(value):
          print(value, flush=True)
          time.sleep(%s)
          return value.upper()
      work(handle)
      """;

  private final DevCluster cluster;
  @AutoClose private final KvApi http;
  private final List<Process> workers = new ArrayList<>();
  @TempDir private Path directory;

  JobQueueIT(DevCluster cluster) {
    this.cluster = cluster;
    this.http = new KvApi(cluster);
  }

  @AfterEach
  void stopWorkers() throws InterruptedException {
    for (Process worker : workers) {
      worker.destroyForcibly().waitFor();
    }
  }

  @Test
  void eachJobIsDoneOnceAndNoClaimIsLost() throws Exception {
    Map<String, String> jobs = new TreeMap<>();
    Map<String, String> results = new TreeMap<>();
    for (int i = 0; i < JOBS; i++) {
      jobs.put("jobs/" + (1_000 + i), "job " + i);
      results.put("results/jobs/" + (1_000 + i), "JOB " + i);
    }
    http.putAll(jobs);

    Path doomed = start(Duration.ofHours(1));
    Await.untilTrue(
        "the first job to be claimed", () -> Files.readString(doomed).equals("job 0\n"));
    workers.remove(0).destroyForcibly().waitFor();
    List<Path> logs = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      logs.add(start(Duration.ofMillis(200)));
    }
    Await.untilTrue(
        "all jobs to be done",
        () -> http.scan("jobs/").isEmpty() || !workers.stream().allMatch(Process::isAlive));

    List<String> printed = new ArrayList<>();
    for (Path log : logs) {
      printed.addAll(Files.readAllLines(log));
    }
    assertThat(Collections.frequency(printed, "lost")).as("lost claims").isZero();
    assertThat(printed).containsExactlyInAnyOrderElementsOf(jobs.values());
    assertThat(http.scan("results/jobs/")).isEqualTo(results);
    assertThat(http.scan("claims/")).isEmpty();
  }

  /** Starts a worker, and returns the file of its output. */
  private Path start(Duration perJob) throws IOException, InterruptedException {
    String recipe = Files.readString(Manual.file("docs/examples/job_queue.py"));
    Path log = Files.createTempFile(directory, "worker", ".log");
    String program = recipe + OBSERVED.formatted(perJob.toMillis() / 1e3);
    ProcessBuilder worker =
        new ProcessBuilder(Python.interpreter(), "-c", program)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    worker.environment().put("QUORATE_URL", cluster.url().toString());
    worker
        .environment()
        .put("QUORATE_TOKEN", cluster.session().authorization().substring("Bearer ".length()));
    workers.add(worker.start());
    return log;
  }
}
