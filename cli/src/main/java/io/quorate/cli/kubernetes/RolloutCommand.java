package io.quorate.cli.kubernetes;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.kubernetes.RolloutState.Pod;
import io.quorate.proto.tls.CaFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate kubernetes-rollout}: the rolling update of the storage nodes' pods. The
 * StatefulSet controller can't be left to do it: with parallel pod management, it deletes a ready
 * pod while another one is down, and it ignores the PodDisruptionBudget.
 *
 * <p>The command keeps no state between runs, so a second run continues an interrupted one.
 */
@Command(
    name = "kubernetes-rollout",
    hidden = true,
    header = "Restart the outdated pods of storage nodes; the Helm chart runs this command.",
    description = "Evicts one pod at a time, and only while all other pods are ready.",
    footer = "  quorate kubernetes-rollout quorate-node")
public final class RolloutCommand extends ShellCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(15);

  @Parameters(paramLabel = "STATEFULSET", description = "The StatefulSet of the storage nodes.")
  String name;

  @Option(
      names = "--take-over",
      description = "Only stop the StatefulSet controller from restarting pods.")
  boolean takesOver;

  @ArgGroup(exclusive = false)
  @Nullable Shrinking shrinking;

  /** The options of the check before an upgrade or a rollback. */
  static final class Shrinking {
    @Option(
        names = "--check-size",
        required = true,
        paramLabel = "PODS",
        description = "Only check that the pods beyond this number have no replicas.")
    int size;

    @Option(
        names = "--placement-url",
        required = true,
        paramLabel = "URL",
        description = "The URL of /placement on a pod's metrics port, with POD for its name.")
    String url;

    @Option(
        names = "--node-ca",
        paramLabel = "FILE",
        description = "The authority of the nodes' certificates.")
    @Nullable Path ca;
  }

  @Option(
      names = "--job",
      paramLabel = "NAME",
      description =
          "The job that runs this command. Up-to-date pods older than it need not be ready.")
  @Nullable String job;

  @Option(
      names = "--service-account",
      paramLabel = "DIRECTORY",
      defaultValue = "/var/run/secrets/kubernetes.io/serviceaccount",
      description = "The directory with the files token, ca.crt and namespace.")
  Path serviceAccount;

  /** The UID of the last evicted pod of each name. */
  private final Map<String, String> evicted = new HashMap<>();

  private String status = "";
  private long deadlineNanos;

  @Override
  public Integer call() throws IOException, InterruptedException {
    KubernetesApi api = new KubernetesApi(shell, serviceAccount);
    StatefulSet set =
        new StatefulSet(api, Files.readString(serviceAccount.resolve("namespace")).strip(), name);
    if (takesOver) {
      set.disableRollingUpdates();
      return ExitCode.OK;
    }
    if (shrinking != null) {
      checkRemoval(set.podNames(), shrinking);
      return ExitCode.OK;
    }
    deadlineNanos = System.nanoTime() + STEP_TIMEOUT.toNanos();
    while (!step(set)) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new CliException(
            ExitCode.TIMEOUT,
            "the rollout made no progress for "
                + STEP_TIMEOUT.toMinutes()
                + " minutes ("
                + status
                + "); repair the pods that are not ready, and repeat the upgrade");
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
    return ExitCode.OK;
  }

  private void checkRemoval(List<String> pods, Shrinking to) throws InterruptedException {
    if (pods.size() <= to.size) {
      report("no pod is removed");
      return;
    }
    HttpClient.Builder http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(RemovalCheck.TIMEOUT);
    if (to.ca != null) {
      http.sslContext(CaFile.sslContext(to.ca));
    }
    List<String> removed = pods.subList(to.size, pods.size());
    new RemovalCheck(http.build(), pod -> URI.create(to.url.replace("POD", pod)))
        .require(pods.subList(0, to.size), removed);
    report("the pods to be removed have no replicas: " + removed);
  }

  /** Evicts at most one pod, and returns whether the rollout is complete. */
  private boolean step(StatefulSet set) throws InterruptedException {
    try {
      Optional<RolloutState> observed = set.state();
      if (observed.isEmpty()) {
        report("waiting for the StatefulSet controller");
        return false;
      }
      RolloutState state = observed.get();
      // The job outlives this process, so a retry also waits for the pods of earlier attempts.
      if (state.isComplete(job == null ? Instant.MIN : set.jobCreatedAt(job))) {
        report(
            state.unready().isEmpty()
                ? "all pods are up to date and ready"
                : "warning: all pods are up to date, but these, which this job did not restart, are not ready: "
                    + state.unready());
        return true;
      }
      // An evicted pod stays outdated until it has terminated.
      Optional<Pod> next = state.next().filter(pod -> !evicted.containsValue(pod.uid()));
      if (next.isPresent()) {
        evict(set, next.get());
      } else {
        report("waiting for pods: unready=" + state.unready() + " outdated=" + state.outdated());
      }
    } catch (IOException e) {
      report("retrying: " + e);
    }
    return false;
  }

  private void evict(StatefulSet set, Pod pod) throws IOException, InterruptedException {
    set.evict(pod);
    evicted.put(pod.name(), pod.uid());
    deadlineNanos = System.nanoTime() + STEP_TIMEOUT.toNanos();
    report("evicted " + pod.name());
  }

  private void report(String newStatus) {
    if (!newStatus.equals(status)) {
      status = newStatus;
      shell.say(status);
    }
  }
}
