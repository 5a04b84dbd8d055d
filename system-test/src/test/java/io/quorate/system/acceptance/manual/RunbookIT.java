package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Runs the runbook's pages and MAINTENANCE.md on one cluster. For a lost node and a lost majority
 * it runs the exercises, which have the commands of the steps and also cause the failures.
 */
@LongTest
final class RunbookIT {
  private static final String HEALTH = "quorate cluster health";
  private static final String FIVE_VOTERS = "From three voters to five, and back";
  private static final String ROUTINE = "Routine checks";
  private static final String DIAGNOSIS = "What is wrong?";
  private static final String[] PAGES = {
    "docs/operating/OPERATIONS.md",
    "docs/operating/NODES.md",
    "docs/operating/RECOVERY.md",
    "docs/operating/MAINTENANCE.md"
  };

  @Test
  void aHealthyAndADegradedClusterPrintWhatThePageShows() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 2, Map.of(), false);
    try (DevCluster cluster = DevCluster.start("runbook-outputs", options.forBusyMachine());
        Runbook runbook = new Runbook(cluster, PAGES)) {
      runbook.command("quorate context use system@127.0.0.1:8080");
      runbook.command("quorate backup create --cluster");
      runbook.await(HEALTH, "healthy");
      runbook.run(ROUTINE);

      runbook.command("quorate dev stop n3");
      runbook.instead(
          HEALTH,
          health ->
              Await.until(
                  "the elections have ended",
                  () -> runbook.attempt(health),
                  RunbookIT::reportsOnlyTheStoppedNode));
      runbook.run(DIAGNOSIS);
    }
  }

  private static boolean reportsOnlyTheStoppedNode(Command.Ended health) {
    return health.exitCode() == ExitCode.DEGRADED
        && health.out().contains("n1, n2 can't reach it either")
        && health.out().split("\n\n", -1).length == 2;
  }

  @Test
  void thePageDoesWhatItSays() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 2, Map.of(), false);
    try (DevCluster cluster = DevCluster.start("runbook", options.forBusyMachine());
        Runbook runbook = new Runbook(cluster, PAGES)) {
      runbook.instead("^export PATH|^cd |ssh root@", notOnThisMachine -> {});
      runbook.instead(
          "--user admin$",
          login -> runbook.command(login + " --password-file data/admin.password"));
      runbook.instead("--recover-meta", node -> runbook.command("echo recover meta | " + node));
      runbook.instead(
          HEALTH,
          health ->
              assertThat(runbook.attempt(health).exitCode())
                  .isIn(ExitCode.OK, ExitCode.DEGRADED, ExitCode.UNAVAILABLE));

      List<String> sections = new ArrayList<>(runbook.sections());
      sections.removeAll(
          List.of("A node is lost", "A majority is lost", FIVE_VOTERS, ROUTINE, DIAGNOSIS));
      runbook.run("Practise on one machine");
      assertThat(runbook.run("Practise a recovery"))
          .contains(
              "no_quorum",
              "the cluster has started",
              "continue only if",
              "add voters afterwards",
              "hello");
      runbook.await(HEALTH, "healthy");

      runbook.run(sections.toArray(String[]::new));
      new Runbook(cluster, "docs/reference/MANUAL-INSTALL.md").run("Add a node");
      assertThat(runbook.run("Practise a replacement")).contains("degraded", "hello");
      runbook.await(HEALTH, "healthy");
      assertThat(runbook.command("quorate cluster nodes")).contains("n4 ").doesNotContain("n3 ");

      // The replacement has removed n3, so five nodes remain.
      runbook.command("quorate dev --detach --nodes 6");
      runbook.run(FIVE_VOTERS);
      assertThat(runbook.command("quorate kv get greeting")).startsWith("hello");
    }
  }
}
