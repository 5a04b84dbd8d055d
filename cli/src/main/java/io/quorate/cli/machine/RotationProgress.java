package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStage.Phase;
import io.quorate.internal.v1.SecretsStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Follows the job that replaces the secrets, by the machine key, because the user's session has
 * ended. It installs this machine's stages, and locks the files only for that. Not thread-safe.
 */
final class RotationProgress {
  private static final long INTERVAL_MS = 500;
  private static final Duration OUTAGE = Duration.ofMinutes(3);

  private final RotationCommand options;
  private final Shell shell;
  private final Optional<UnfinishedRotation> own;
  private final Path authorities;
  private final Path passwordFile;
  private MachineState state;
  private MachineClient client;
  private String trusted;
  private long jobId;
  private String said = "";

  /** Creates it; {@code own} is present if this machine has requested the job. */
  RotationProgress(
      RotationCommand options,
      Shell shell,
      Optional<UnfinishedRotation> own,
      MachineFiles files,
      MachineState state)
      throws IOException {
    this.options = options;
    this.shell = shell;
    this.own = own;
    this.authorities = files.authorities();
    this.passwordFile = files.path(FirstMachine.PASSWORD);
    this.state = state;
    this.trusted = Files.readString(authorities);
    this.client = MachineClient.of(files, state);
  }

  /** Returns the command's exit code. */
  int follow() throws IOException, InterruptedException {
    long repliedNanos = System.nanoTime();
    while (true) {
      try {
        Optional<Integer> exitCode = step();
        if (exitCode.isPresent()) {
          return exitCode.get();
        }
        repliedNanos = System.nanoTime();
      } catch (CliException e) {
        if (e.exitCode() != ExitCode.UNAVAILABLE) {
          throw e;
        } else if (System.nanoTime() - repliedNanos > OUTAGE.toNanos()) {
          throw e.followedBy(List.of("The job continues. Repeat this command."));
        }
        say("retrying: " + e.getMessage());
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
    }
  }

  private Optional<Integer> step() throws IOException, InterruptedException {
    MachineReply reply = client().status();
    state = state.knowing(reply);
    SecretsStatus status = reply.getSecrets();
    SecretsRecord record = status.getRecord();
    requireSameJob(record);
    if (status.getRunning()) {
      say("job %s: %s".formatted(jobId, status.getProgress()));
    }
    if (SecretsInstall.isPending(reply, state)) {
      try (MachineFiles files = MachineFiles.open()) {
        var _ = new SecretsInstall(files, state).catchUp(reply);
      }
    } else if (!status.getRunning()) {
      return Optional.of(finish(status));
    } else if (record.getAwaitsClients() && !areClientsReady(record)) {
      return Optional.of(ExitCode.CONFIRMATION_NEEDED).filter(code -> pauses(record));
    }
    return Optional.empty();
  }

  /** Trusts the authorities that the machine has now. */
  private MachineClient client() throws IOException {
    String now = Files.readString(authorities);
    if (!now.equals(trusted)) {
      client = new MachineClient(ClusterTrust.of(authorities), state);
      trusted = now;
    }
    return client;
  }

  private void requireSameJob(SecretsRecord record) throws IOException, InterruptedException {
    if ((jobId != 0 && jobId != record.getJobId())
        || own.filter(begun -> !begun.masterKeyId().equals(record.getMasterKeyId())).isPresent()) {
      throw CliException.conflict(
          "job %s has taken the place of this replacement; to follow it, run: quorate cluster rotate-secrets"
              .formatted(record.getJobId()));
    }
    if (jobId == 0 && own.isPresent()) {
      try (MachineFiles files = MachineFiles.open()) {
        own.get().commit(record, files, shell);
      }
    }
    jobId = record.getJobId();
  }

  private boolean areClientsReady(SecretsRecord record) throws IOException, InterruptedException {
    if (!options.areClientsReady && options.onNewCa == null) {
      return false;
    }
    if (!options.areClientsReady) {
      distribute();
    }
    var _ =
        client()
            .call(
                MachineClient.request(MachineRequest.Action.CONFIRM_CLIENTS)
                    .setStage(record.getStage()));
    return true;
  }

  /** Whether only the authority remains, in which case it says how to continue. */
  private boolean pauses(SecretsRecord record) {
    boolean pauses =
        record.getStage().getKeys() == Phase.DROP
            && record.getSkippedList().containsAll(record.getPendingList());
    if (pauses) {
      shell.say(
          ("\nThe keys are replaced, but the servers still use the old authority, and no machine can join."
                  + " Give %s, which has both authorities, to all clients and to the machines that are off."
                  + " Then run: quorate cluster rotate-secrets --clients-ready")
              .formatted(authorities));
      shell.say(RotationSummary.signInAdvice(record, passwordFile));
    }
    return pauses;
  }

  private void distribute() throws IOException, InterruptedException {
    if (options.onNewCa == null) {
      return;
    }
    ProcessBuilder builder = Shell.script(options.onNewCa, options.json).inheritIO();
    Shell.restoreLocale(builder.environment());
    builder.environment().put("QUORATE_CA_FILE", authorities.toString());
    int exitCode = builder.start().waitFor();
    if (exitCode != 0) {
      throw CliException.error(
          "the command of --on-new-ca has failed with exit code %s; remove the cause, and repeat this command"
              .formatted(exitCode));
    }
  }

  private int finish(SecretsStatus status) throws IOException, InterruptedException {
    if (!status.getResult().equals("ok")) {
      throw CliException.conflict(
          "job %s was cancelled%s"
              .formatted(jobId, status.getWarning().isEmpty() ? "" : ": " + status.getWarning()));
    }
    boolean changesRoot = own.filter(UnfinishedRotation::changesRoot).isPresent();
    if (changesRoot) {
      distribute();
    }
    Optional<Path> recoveryFile = own.isPresent() ? own.get().committed() : Optional.empty();
    // Through the root, an expelled machine could forge the recovery file and the summary.
    MachineClient verified = new MachineClient(ClusterTrust.asServers(authorities), state);
    try (MachineFiles files = MachineFiles.open()) {
      if (recoveryFile.isPresent()) {
        var _ = RecoveryFile.save(recoveryFile.get(), true, verified, files);
      }
      MachineReply last =
          verified.call(
              MachineClient.request(MachineRequest.Action.STATUS).setListsCredentials(true));
      state.knowing(last).save(files);
      new ServerConfigs(files, state.machine()).updateSeeds(last.getNodesList());
      new RotationSummary(shell, files, last.getSecrets())
          .print(changesRoot && options.onNewCa == null, recoveryFile);
      UnfinishedRotation.finish(files);
    }
    return ExitCode.OK;
  }

  private void say(String text) {
    if (!text.equals(said)) {
      shell.say(text);
      said = text;
    }
  }
}
