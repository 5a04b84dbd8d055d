package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.proto.trace.v1.Span;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The trace of an admin request has its job and the job's steps. */
@SlowTest
@Tag(Suite.CONTROL)
final class JobTraceIT {
  private static SpanCollector collector;
  private static DevCluster cluster;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    collector = new SpanCollector();
    Map<String, String> tracing =
        Map.of("QUORATE_TRACING_ENDPOINT", collector.endpoint(), "QUORATE_TRACING_PERCENT", "100");
    cluster =
        DevCluster.start(
            "job-trace", new DevCluster.Options(3, 2, tracing, false).forBusyMachine());
  }

  @AfterAll
  static void stop() {
    collector.close();
    cluster.close();
  }

  @Test
  void aRepairRemovesAndThenAddsAMember() throws Exception {
    cluster.awaitAgreement();
    staff("cluster", "repair", "n3", "g1", "--yes");

    List<Span> steps = steps("repairMember", "member.repair");
    assertThat(steps).extracting(Span::getName).containsExactly("remove members", "add members");
    assertThat(steps.get(0).getEndTimeUnixNano())
        .isGreaterThan(steps.get(0).getStartTimeUnixNano())
        .isEqualTo(steps.get(1).getStartTimeUnixNano());
    assertThat(steps.get(0).getAttributes(0).getValue().getStringValue()).isEqualTo("g1");
  }

  @Test
  void aBackupHasAStepForEachGroup() throws Exception {
    staff("backup", "create", "--tenant", "default");

    assertThat(steps("createBackup", "backup.create"))
        .extracting(Span::getName)
        .containsExactly("back up keys", "back up keys", "complete the backup");
  }

  @Test
  void aMoveCopiesAndCleansUp() throws Exception {
    staff("tenant", "create", "moved", "--groups", "g1", "--shards", "1");
    staff("tenant", "move", "moved", "--to", "g2", "--yes");

    assertThat(steps("moveTenant", "tenant.move"))
        .extracting(Span::getName)
        .containsSubsequence("copy shards", "clean up the move");
  }

  @Test
  void aStepOutlastsTheLeaderOfMeta() throws Exception {
    String job =
        cluster
            .admin()
            .send("POST", "/admin/v1/rolling-restarts", "{\"nodes\":[\"n3\"]}")
            .json()
            .required("job_id")
            .asText();
    Await.until(
        "the turn of n3",
        () -> cluster.admin().get("/admin/v1/jobs/" + job),
        now -> now.path("restart").asText().equals("n3"));
    long beforeMs = System.currentTimeMillis();
    cluster.admin().makeLeader("meta", "n1");
    cluster.admin().makeLeader("meta", "n2");
    long afterMs = System.currentTimeMillis();
    cluster.node("n3").kill();
    cluster.node("n3").restart();

    assertThat(steps("restartNodes", "cluster.restart"))
        .filteredOn(step -> step.getName().equals("restart the node"))
        .singleElement()
        .satisfies(step -> {
          assertThat(step.getStartTimeUnixNano() / 1_000_000).isLessThanOrEqualTo(beforeMs);
          assertThat(step.getEndTimeUnixNano() / 1_000_000).isGreaterThan(afterMs);
        });
  }

  /** Waits for a job's span, checks its parent, and returns its children. */
  private static List<Span> steps(String action, String kind) throws InterruptedException {
    Span job =
        Await.value(
            "the span of " + kind,
            Await.PATIENCE,
            () ->
                collector.spans.stream()
                    .filter(span -> span.getName().equals("job: " + kind))
                    .findFirst()
                    .orElseThrow());
    Span request =
        Await.value(
            "its parent",
            Await.PATIENCE,
            () ->
                collector.spans.stream()
                    .filter(span -> span.getSpanId().equals(job.getParentSpanId()))
                    .findFirst()
                    .orElseThrow());
    assertThat(request.getName()).isEqualTo("admin: " + action);
    assertThat(request.getTraceId()).isEqualTo(job.getTraceId());
    return collector.spans.stream()
        .filter(span -> span.getParentSpanId().equals(job.getSpanId()))
        .toList();
  }

  private static void staff(String... arguments) throws IOException {
    new Cli(cluster, cluster.signIn("system")).runInProcess(arguments).orFail();
  }
}
