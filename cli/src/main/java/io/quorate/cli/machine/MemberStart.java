package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.context.SavedSessions;
import io.quorate.client.Admin;
import io.quorate.client.admin.MemberRequests.RejoinNode;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.RejoinState;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Starts the servers of a machine that has joined, and waits until the cluster can rely on them.
 */
record MemberStart(Shell shell, MachineFiles files, MachineState state, MachineClient client) {
  private static final Duration GROWTH_WAIT = Duration.ofMinutes(2);

  /**
   * Runs the steps; {@code replaces} says whether the cluster may know the node with another disk.
   */
  void run(boolean replaces) throws IOException, InterruptedException {
    shell.say("Starting the servers...");
    Machine machine = state.machine();
    ServerUnits units = new ServerUnits(files, machine);
    if (machine.has(ServerKind.NODE) && ServerUnits.isActive(ServerKind.NODE)) {
      // A node reads its join token and its addresses only at a start.
      ServerUnits.systemctl(
          units.isReady(ServerKind.NODE) ? "reload" : "restart", ServerKind.NODE.unit());
    }
    if (machine.has(ServerKind.GATEWAY)
        && units.readiness(ServerKind.GATEWAY).contains("[-] cluster failed")) {
      // It has drained under the name of a removed machine, or it knows another cluster.
      ServerUnits.systemctl("stop", ServerKind.GATEWAY.unit());
    }
    files.journal().beforeStart();
    units.start();
    units.enableRenewals();
    if (machine.has(ServerKind.GATEWAY)) {
      units.await(ServerKind.GATEWAY, () -> false);
    }
    String url = machine.has(ServerKind.GATEWAY) ? machine.url() : client.url();
    Optional<Admin> admin =
        client
            .session()
            .map(session ->
                new SavedSessions(shell, url, files.authorities())
                    .save(Principal.SYSTEM_TENANT, session.username(), session.tokens())
                    .admin());
    if (replaces && machine.has(ServerKind.NODE) && !units.isReady(ServerKind.NODE)) {
      rejoin(units, admin);
    }
    units.awaitAll();
    awaitReplicas();
    String growth = awaitGrowth();
    shell.say(
        "\n%s has joined the cluster%s.%s"
            .formatted(
                machine.name(),
                machine.has(ServerKind.GATEWAY) ? ", and serves at " + url : "",
                growth));
    shell
        .err()
        .println(
            client
                .session()
                .map(session ->
                    ("You are signed in as %1$s of the tenant system, which operates the cluster."
                            + " See: quorate status\n"
                            + "To read or write keys here, run: quorate login %2$s --ca %3$s --tenant default")
                        .formatted(session.username(), url, files.authorities()))
                .orElse(
                    "To sign in, run: quorate login %s --ca %s --tenant system"
                        .formatted(url, files.authorities())));
  }

  private void rejoin(ServerUnits units, Optional<Admin> admin)
      throws IOException, InterruptedException {
    String name = state.machine().name();
    if (admin.isEmpty()) {
      shell.say(
          "If this node has a new disk, it waits until you run this command where you are signed in: quorate cluster rejoin "
              + name);
      return;
    }
    units.await(ServerKind.NODE, () -> canRejoin(admin.get()));
    if (!units.isReady(ServerKind.NODE)) {
      var _ = admin.get().call(new RejoinNode(name, false, null, null));
      awaitReplicas();
    }
  }

  /** A node is ready before it has its replicas. The job has a deadline of its own. */
  private void awaitReplicas() throws InterruptedException {
    RejoinState job = client.status().getRejoin();
    long jobId = job.getJobId();
    if (jobId == 0 || job.getResult().equals("ok")) {
      return;
    }
    shell.say("Copying the replicas to the new disk, as job %s...".formatted(jobId));
    while (job.getJobId() == jobId && job.getResult().isEmpty()) {
      TimeUnit.SECONDS.sleep(1);
      job =
          client
              .call(MachineClient.request(MachineRequest.Action.STATUS).setRejoinJobId(jobId))
              .getRejoin();
    }
    if (!job.getResult().equals("ok")) {
      throw CliException.error(
          "the servers run, but job %s has not copied all replicas; see quorate job show %1$s, and add the missing ones that quorate cluster health names"
              .formatted(jobId));
    }
  }

  /**
   * A node that still starts, or that has its old data, can't rejoin. The wait for its readiness
   * reports what lasts.
   */
  private boolean canRejoin(Admin admin) {
    try {
      var _ = admin.call(new RejoinNode(state.machine().name(), true, null, null));
      return true;
    } catch (QuorateException e) {
      if (ExitCode.of(e.code()) == ExitCode.NOT_ALLOWED) {
        throw e;
      }
      return false;
    }
  }

  /** Returns what a new cluster still lacks, as a further sentence. */
  private String awaitGrowth() throws IOException, InterruptedException {
    MachineReply cluster = client.status();
    if (!cluster.getGrowing()) {
      return "";
    } else if (cluster.getNodesCount() < Memberships.LEAST_VOTERS) {
      return " The cluster survives no failure until it has three nodes.";
    }
    shell.say("Giving each group three voters...");
    return Poll.until(GROWTH_WAIT, () -> !client.status().getGrowing())
        ? " Each group now has three voters."
        : " Not all groups have three voters yet; see: quorate cluster autopilot status";
  }
}
