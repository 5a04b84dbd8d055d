package io.quorate.cli.machine;

import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.certs.CertificateRow;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.machine.SharedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate machine renew}, which the unit {@code quorate-renew.timer} runs. */
@Command(
    name = "renew",
    header = "Renew this machine's certificates, if a third of their lifetime has passed.",
    description = {
      "A systemd timer runs this command each hour. It also updates the nodes' addresses in the",
      "configuration. The servers load new certificates without a restart. If you have changed this",
      "machine's address in the configuration, it first does what quorate machine move does."
    },
    footer = {"  quorate machine renew --force", "  quorate machine renew --offline"})
final class RenewCommand extends ShellCommand implements Callable<Integer> {
  /** Long enough to start the cluster, which then decides about the next renewal. */
  private static final Duration OFFLINE_LIFETIME = Duration.ofDays(1);

  /** Makes the next renewal report that the root's key has been on this machine. */
  private static final String USED_RECOVERY_FILE = "recovery-file.used";

  @Option(names = "--force", description = "Renew them now.")
  boolean force;

  @Option(
      names = "--offline",
      description =
          "Issue certificates for one day without the cluster, after all of them have expired.")
  boolean isOffline;

  @Option(
      names = "--recovery-file",
      paramLabel = "FILE",
      description =
          "With --offline: take the authority from this file, on a machine without a node.")
  @Nullable Path recoveryFile;

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check(isOffline || recoveryFile == null, "--recovery-file needs --offline");
    try (MachineFiles files = MachineFiles.open()) {
      MachineState saved = MachineState.require(files);
      // A move needs the cluster, which may not start before it has these certificates.
      MachineState state = isOffline ? saved : MachineMove.complete(shell, files, saved);
      ServerCertificates certificates = new ServerCertificates(files, state.machine());
      certificates.completeReplacements();
      if (!isOffline) {
        var _ = new SecretsInstall(files, state).catchUp(MachineClient.of(files, state).status());
      }
      boolean renews = isOffline || force || certificates.areDue(Instant.now());
      if (isOffline) {
        issue(files, certificates);
      } else {
        MachineClient client = MachineClient.of(files, state);
        MachineReply cluster =
            renews ? certificates.fetch(client, renewal(files), null) : client.status();
        state.knowing(cluster).save(files);
        new ServerConfigs(files, state.machine()).updateSeeds(cluster.getNodesList());
        if (!cluster.getAdmittedByKey()) {
          new KeyConfirmation(shell, files, state.machine()).send(client);
        }
      }
      new ServerUnits(files, state.machine()).adjustTimer();
      shell.say(
          (renews ? "The certificates are renewed" : "The certificates are not due yet")
              + ", and expire at "
              + certificates.expiry()
              + ".");
    }
    return ExitCode.OK;
  }

  private static MachineRequest.Builder renewal(MachineFiles files) {
    return MachineClient.request(MachineRequest.Action.RENEW)
        .setMachine(
            MachineRecord.newBuilder().setHadRecoveryFile(files.exists(USED_RECOVERY_FILE)));
  }

  private void issue(MachineFiles files, ServerCertificates certificates) throws IOException {
    UsageChecks.check(
        recoveryFile != null || files.exists(SharedFile.AUTHORITY_KEY.fileName()),
        "this machine does not have the authority's key; renew it without --offline when another gateway serves, or give --recovery-file");
    MachineAuthority authority =
        recoveryFile == null ? files.authority() : RecoveryFile.read(recoveryFile).authority();
    if (recoveryFile != null) {
      files.writePrivate(USED_RECOVERY_FILE, "");
    }
    for (ServerKind server : certificates.machine().servers().keySet()) {
      certificates.issue(
          server,
          authority,
          certificates.find(server).map(CertificateRow::hosts).orElse(List.of()),
          OFFLINE_LIFETIME);
    }
  }
}
