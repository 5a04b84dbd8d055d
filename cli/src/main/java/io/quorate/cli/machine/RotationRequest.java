package io.quorate.cli.machine;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.client.Admin;
import io.quorate.client.admin.MachineRequests.RotateSecrets;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStatus;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.machine.SecretsStages;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.time.Timestamps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks all that a replacement of the secrets needs, generates them, and begins the job. */
record RotationRequest(
    RotationCommand options, Shell shell, MachineFiles files, MachineState state) {

  /** Begins the job, given a status with all machines. */
  UnfinishedRotation send(MachineReply cluster) throws IOException, InterruptedException {
    if (!cluster.hasSecrets()) {
      throw CliException.conflict("the cluster runs an earlier version; finish its upgrade first");
    }
    Admin admin = options.admin();
    Path recoveryFile = writableRecoveryFile();
    SecretsInstall install = new SecretsInstall(files, state);
    install.requireUsualFiles(
        Stream.of(SharedFile.values())
            .filter(file -> file != SharedFile.STORE_AUTHORITIES && file != SharedFile.AUTHORITIES)
            .toList());
    SecretsStage stage = install.catchUp(cluster).getSecrets().getRecord().getStage();
    List<MachineRecord> all = cluster.getRecipientsList();
    List<MachineRecord> remaining = all.stream().filter(each -> !isExpelled(each)).toList();
    NewAuthority authority = authority(recoveryFile, all, cluster.getSecrets());
    MachineReply export =
        MachineClient.of(files, state)
            .call(MachineClient.request(MachineRequest.Action.EXPORT), files.authority());
    NewSecrets secrets = NewSecrets.generate(export.getShared(), authority, files);
    String password = mayHaveFirstPassword(all) ? Passwords.generate(24) : "";
    boolean changesRoot = !authority.sharesRootWith(files.authority());
    long installed = InstalledSecrets.read(files, state.clusterId()).generation();
    RotationPlan.Builder plan =
        RotationPlan.newBuilder()
            .setClusterId(state.clusterId())
            .setMachine(state.machine().name())
            .setBasedOn(stage)
            .setGeneration(Math.max(installed, stage.getGeneration()) + 1)
            .addAllExpels(options.expels())
            .setAwaitsClients(changesRoot && !options.areClientsReady)
            .setPasswordHash(password.isEmpty() ? "" : Passwords.hash(password))
            .setMachineTimeoutMs(options.machineTimeout.toMillis());
    secrets.addTo(plan, remaining);
    var _ = admin.call(request(plan.build(), true));
    options.dryRun.confirm(
        shell,
        options.confirmation,
        effect(remaining, changesRoot),
        options.expels().isEmpty() ? "rotate" : String.join(" ", options.expels()));
    if (options.confirmation.isSkipped()) {
      shell.err().println(effect(remaining, changesRoot));
    }

    UnfinishedRotation begun =
        new UnfinishedRotation(
            UnfinishedRotation.FORMAT,
            plan.getGeneration(),
            plan.getMasterKeyId(),
            recoveryFile.toString(),
            password,
            changesRoot);
    RecoveryFile next = RecoveryFile.of(export).withFiles(secrets.finalFiles());
    begun.stage(authority.root().isPresent() ? next.withRoot(authority.root().get()) : next, files);
    var _ = admin.call(request(plan.build(), false));
    return begun;
  }

  private boolean isExpelled(MachineRecord machine) {
    return options.expels().contains(machine.getName());
  }

  private Path writableRecoveryFile() throws IOException {
    Path named = options.recoveryFile.toAbsolutePath();
    if (Shell.isStream(named) || (Files.exists(named) && !Files.isRegularFile(named))) {
      throw CliException.usage("--recovery-file must be a regular file, which the command updates");
    }
    Path file = Files.exists(named) ? named.toRealPath() : named;
    if (!Files.isWritable(file.resolveSibling(""))) {
      throw CliException.error(
          "can't write the recovery file " + file + "; choose a writable directory");
    }
    if (Files.exists(file)) {
      RecoveryFile present = RecoveryFile.read(file);
      Optional<RootAuthority> root = present.root();
      if (!present.clusterId().equals(state.clusterId())
          && !(root.isPresent() && files.trusts(root.get()))) {
        throw CliException.conflict(
            file + " belongs to another cluster; name another file with --recovery-file");
      }
    }
    return file;
  }

  private NewAuthority authority(Path recoveryFile, List<MachineRecord> all, SecretsStatus last)
      throws IOException {
    if (options.authority != null) {
      return NewAuthority.in(options.authority, files);
    } else if (options.hasNewRoot) {
      return NewAuthority.below(RootAuthority.create());
    }
    NewAuthority usual = NewAuthority.usual(recoveryFile, files, last);
    // Nothing is known about a machine that was removed earlier.
    List<String> suspects =
        options.expels().stream()
            .filter(name -> find(name, all).map(RotationRequest::hadAuthority).orElse(true))
            .toList();
    boolean keepsRootUnasked =
        !options.keepsRoot && usual.root().isPresent() && files.trusts(usual.root().get());
    if (keepsRootUnasked && options.expels().isEmpty()) {
      throw CliException.conflict(
          "clients would still trust the old authority; add --new-root, or --keep-root if no node's files and no recovery file can have leaked");
    } else if (keepsRootUnasked && !suspects.isEmpty()) {
      throw CliException.conflict(
          suspects.stream().allMatch(name -> find(name, all).isPresent())
              ? String.join(", ", suspects)
                  + " has had the key of an authority that clients trust; add --new-root, or --keep-root if you accept that, and no recovery file has leaked with it"
              : "the cluster has no machine named %s; see quorate machine list. Only if it was removed earlier, add --new-root, or --keep-root if no recovery file has leaked with it"
                  .formatted(
                      String.join(
                          " or ",
                          suspects.stream().filter(name -> find(name, all).isEmpty()).toList())));
    }
    return usual;
  }

  /** A node has the issuing authority's key, and a recovery file has the root's. */
  static boolean hadAuthority(MachineRecord machine) {
    return machine.getHadRecoveryFile() || !machine.getNodeAddress().isEmpty();
  }

  private static Optional<MachineRecord> find(String name, List<MachineRecord> all) {
    return all.stream().filter(machine -> machine.getName().equals(name)).findFirst();
  }

  /** It is on the first machine, or on one that has replaced it, which needs the recovery file. */
  private boolean mayHaveFirstPassword(List<MachineRecord> all) {
    long firstMs = all.stream().mapToLong(MachineRecord::getJoinedAtMs).min().orElse(0);
    // Without a name, the machine may be one that was lost or removed earlier.
    return options.expels().isEmpty()
        || options.expels().stream()
            .anyMatch(name ->
                find(name, all)
                    .map(each -> each.getHadRecoveryFile() || each.getJoinedAtMs() == firstMs)
                    .orElse(true));
  }

  private RotateSecrets request(RotationPlan plan, boolean isDryRun) {
    ByteString bytes = plan.toByteString();
    Base64.Encoder base64 = Base64.getEncoder();
    return new RotateSecrets(
        base64.encodeToString(bytes.toByteArray()),
        base64.encodeToString(state.key().sign(SecretsStages.statement(bytes)).toByteArray()),
        isDryRun);
  }

  private String effect(List<MachineRecord> remaining, boolean changesRoot) {
    StringBuilder text = new StringBuilder();
    if (!options.expels().isEmpty()) {
      text.append("The cluster expels ").append(String.join(", ", options.expels())).append(". ");
    }
    text.append("These machines get the new secrets, so check that you know each of them:\n");
    for (MachineRecord machine : remaining) {
      text.append(
          "  %s  %s  joined %s\n"
              .formatted(
                  machine.getName(),
                  machine.getNodeAddress().isEmpty()
                      ? machine.getGatewayAddress() + " (only a gateway)"
                      : machine.getNodeAddress(),
                  Timestamps.of(machine.getJoinedAtMs())));
    }
    return text.append("Any other server is shut out. All users must sign in again,")
        .append(" and API keys continue to work. ")
        .append(changesRoot ? "All clients need a new ca.pem." : "Clients keep their ca.pem.")
        .toString();
  }
}
