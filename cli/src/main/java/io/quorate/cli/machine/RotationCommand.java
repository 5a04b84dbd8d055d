package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.SecretsStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that replace the cluster's secrets. A repetition follows the job that has begun. */
public abstract class RotationCommand extends GatewayOptions implements Callable<Integer> {
  /** After this time, a command is a new request, and not the repetition of an interrupted one. */
  private static final Duration REPEATABLE_FOR = Duration.ofHours(1);

  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin DryRun dryRun = new DryRun();

  @Option(names = "--json", hidden = true)
  boolean json;

  @Option(
      names = "--recovery-file",
      paramLabel = "FILE",
      description =
          "The recovery file, which has the root's key, and gets the new secrets (default: ./"
              + RecoveryFile.DEFAULT_NAME
              + ").")
  Path recoveryFile = Path.of(RecoveryFile.DEFAULT_NAME);

  @Option(
      names = "--new-root",
      description = "Replace the root too. All clients then need the new ca.pem.")
  boolean hasNewRoot;

  @Option(
      names = "--keep-root",
      description =
          "Keep the clients' ca.pem, although a stolen node can then pose as a gateway. No recovery file must have leaked.")
  boolean keepsRoot;

  @Option(
      names = "--authority",
      paramLabel = "DIR",
      description = "A directory with ca.pem and ca.key of a new authority of your own.")
  @Nullable Path authority;

  @Option(
      names = "--on-new-ca",
      paramLabel = "COMMAND",
      description =
          "A shell command that gives the file $QUORATE_CA_FILE to the clients. If the root changes, it runs before the new one is used, and after the old one is dropped.")
  @Nullable String onNewCa;

  @Option(
      names = "--clients-ready",
      description = "State that the clients have the new ca.pem, so that the job continues.")
  boolean areClientsReady;

  @Option(
      names = "--machine-timeout",
      converter = TimeSpanArgument.class,
      paramLabel = "TIME",
      description =
          "How long each phase waits for a machine that the cluster can do without (default: 2m).")
  Duration machineTimeout = Duration.ofMinutes(2);

  /** The machines to expel. */
  abstract List<String> expels();

  boolean replacesRoot() {
    return hasNewRoot || authority != null;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check(!hasNewRoot || authority == null, "give either --new-root or --authority");
    UsageChecks.check(
        !keepsRoot || !replacesRoot(), "--keep-root excludes --new-root and --authority");
    UsageChecks.check(machineTimeout.toSeconds() >= 1, "--machine-timeout must be at least 1s");
    RotationProgress progress;
    try (MachineFiles files = MachineFiles.open()) {
      MachineState state = MachineState.require(files);
      if (!state.machine().has(ServerKind.NODE)) {
        throw CliException.conflict("run this command on a machine with a storage node");
      }
      MachineClient client = MachineClient.of(files, state);
      MachineReply cluster =
          client.call(MachineClient.request(MachineRequest.Action.STATUS).setListsMachines(true));
      Optional<UnfinishedRotation> own =
          UnfinishedRotation.begun(files, cluster.getSecrets().getRecord());
      if (own.isPresent() && !dryRun.isRequested()) {
        own.get().commit(cluster.getSecrets().getRecord(), files, shell);
      }
      if (!continues(cluster, own)) {
        own = Optional.of(new RotationRequest(this, shell, files, state).send(cluster));
      } else if (dryRun.isRequested()) {
        throw new DryRun.End(
            "The command would follow job " + cluster.getSecrets().getRecord().getJobId() + ".");
      }
      progress = new RotationProgress(this, shell, own, files, state.knowing(cluster));
    }
    return progress.follow();
  }

  /** Whether the cluster's last replacement does what this command asks for. */
  boolean continues(MachineReply cluster, Optional<UnfinishedRotation> own) {
    SecretsStatus last = cluster.getSecrets();
    if (!last.getRecord().getExpelledList().containsAll(expels())
        || cluster.getRecipientsList().stream()
            .map(MachineRecord::getName)
            .anyMatch(expels()::contains)) {
      return false;
    }
    boolean hasSucceeded = last.getResult().equals("ok");
    if (own.isPresent()) {
      boolean isRepetition =
          areClientsReady
              || !expels().isEmpty()
              || cluster.getTimeMs() - last.getRecord().getStageSinceMs()
                  < REPEATABLE_FOR.toMillis();
      return (last.getRunning() || (hasSucceeded && isRepetition))
          && (own.get().changesRoot() || !replacesRoot());
    }
    return last.getRunning()
        ? !replacesRoot() || (areClientsReady && last.getRecord().getAwaitsClients())
        : hasSucceeded && !expels().isEmpty() && !replacesRoot();
  }

  /** {@code quorate machine expel}. */
  @Command(
      name = "expel",
      header = "Remove machines that you no longer trust, and replace the cluster's secrets.",
      description = {
        "Run it as root on another machine with a node, signed in with the role admin. It does what",
        "quorate cluster rotate-secrets does, and moves the machines' replicas to the remaining nodes."
      },
      footer = {"  quorate machine expel h4 --dry-run", "  quorate machine expel h1 --new-root"})
  static final class Expel extends RotationCommand {
    @Parameters(paramLabel = "MACHINE", arity = "1..*", description = "Their names.")
    List<String> names = new ArrayList<>();

    @Override
    List<String> expels() {
      return names.stream().distinct().toList();
    }
  }

  /** {@code quorate cluster rotate-secrets}. */
  @Command(
      name = "rotate-secrets",
      header =
          "Replace the issuing authority, the cluster secret, and the master, signing and backup keys.",
      description = {
        "Run it as root on a machine with a node, signed in with the role admin. No server restarts.",
        "All users must sign in again, and API keys continue to work. Repeat it after an interruption."
      },
      footer = {
        "  quorate cluster rotate-secrets --keep-root --recovery-file /mnt/vault/quorate-recovery.json",
        "  quorate cluster rotate-secrets --new-root --on-new-ca ./distribute-ca"
      })
  public static final class Rotate extends RotationCommand {
    @Override
    List<String> expels() {
      return List.of();
    }
  }
}
