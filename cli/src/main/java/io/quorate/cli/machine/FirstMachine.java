package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.machine.MachineState.Origin;
import io.quorate.cli.machine.MachineState.Stage;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.Passwords;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Founds a cluster on this machine. Until the node has data, a repetition starts from nothing;
 * afterwards it keeps the secrets, and takes the new settings.
 */
record FirstMachine(Shell shell, MachineFiles files, Machine machine, String zone) {
  /** That of {@code admin} in the tenant {@code system}. */
  static final String PASSWORD = "admin.password";

  /** That of {@code admin} in the tenant {@code default}. A rebuild restores that user instead. */
  static final String DEFAULT_PASSWORD = "default.password";

  private static final String UNFINISHED = "init.unfinished";

  /** These certificates serve only until the cluster has issued its own. */
  private static final Duration FIRST_LIFETIME = Duration.ofDays(1);

  /** Checks the machine, and returns the state to continue from, without saving it. */
  MachineState check(Origin origin, Optional<MachineState> earlier)
      throws IOException, InterruptedException {
    Preflight preflight = new Preflight(shell, files);
    if (earlier.isEmpty()) {
      preflight.requireUnused();
    } else if (earlier.get().isWritingFiles()) {
      files.journal().requireOnlyOwnWrites();
    }
    boolean hasData = files.hasData();
    boolean hasGateway = ServerUnits.isActive(ServerKind.GATEWAY);
    Optional<MachineState> continued =
        earlier.filter(state ->
            hasData
                || hasGateway
                || state.hasReached(Stage.FOUNDED)
                || state.origin() == Origin.ADOPT);
    continued.ifPresent(state -> {
      if (!hasData || state.origin() != origin || !state.machine().equals(machine)) {
        throw CliException.conflict(
            "%s has begun to set up this machine as %s. Repeat it with the same data, names and ports; %s"
                .formatted(
                    state.origin().command, state.machine().name(), MachineFiles.START_OVER));
      }
    });
    preflight.checkHost(machine);
    if (continued.isEmpty()) {
      ServerUnits.stopAll();
      Preflight.holdPorts(machine).close();
    }
    return continued.orElseGet(() ->
        MachineState.begun(
            origin,
            machine,
            MachineKey.generate(),
            "",
            List.of(machine.at(ServerKind.GATEWAY).advertised())));
  }

  /**
   * What an interrupted command has used, if the node's data depends on it. The repetition may lack
   * that command's variables.
   */
  Optional<SharedConfiguration> unfinished() throws IOException {
    return files.hasData()
        ? Optional.of(
            SharedConfiguration.parseFrom(Base64.getDecoder().decode(files.read(UNFINISHED))))
        : Optional.empty();
  }

  void requireSameKeys(SharedConfiguration shared) throws IOException {
    if (unfinished().filter(used -> !SharedFile.hasKeysOf(shared, used)).isPresent()) {
      throw CliException.conflict(
          "the set-up has begun with other keys or another authority; " + MachineFiles.START_OVER);
    }
  }

  /** Fails if the authority can't certify this machine's servers. */
  void checkAuthority(SharedConfiguration shared) {
    MachineAuthority authority =
        MachineAuthority.parse(
            shared.getFilesOrDefault(SharedFile.AUTHORITIES.fileName(), ""),
            shared.getFilesOrDefault(SharedFile.AUTHORITY_KEY.fileName(), ""));
    ServerCertificates certificates = new ServerCertificates(files, machine);
    certificates.check(ServerKind.NODE, authority, List.of());
    certificates.check(ServerKind.GATEWAY, authority, gatewayHosts(shared));
  }

  static List<String> gatewayHosts(SharedConfiguration shared) {
    return Stream.of(shared.getSettingsOrDefault("authority.gateway_hosts", "").split(",", -1))
        .map(String::strip)
        .filter(host -> !host.isEmpty())
        .toList();
  }

  void finish(MachineState state) throws IOException {
    state.at(Stage.DONE).save(files);
    Files.delete(files.path(UNFINISHED));
  }

  void writeFiles(MachineState state, SharedConfiguration shared) throws IOException {
    requireSameKeys(shared);
    state.save(files);
    files.writePrivate(UNFINISHED, Base64.getEncoder().encodeToString(shared.toByteArray()));
    ServerConfigs configs = new ServerConfigs(files, machine);
    configs.writeSecrets(shared);
    if (!files.hasData()) {
      files.write(
          ServerConfigs.ADMIN_HASH,
          newPassword(PASSWORD)
              + (state.origin() == Origin.INIT
                  ? newPassword(DEFAULT_PASSWORD)
                  : Passwords.UNUSABLE_HASH + "\n"));
      files.write(ServerConfigs.JOIN_TOKEN, "none\n");
    }
    ServerCertificates certificates = new ServerCertificates(files, machine);
    certificates.completeReplacements();
    if (!files.hasData() || certificates.areDue(Instant.now())) {
      certificates.issue(ServerKind.NODE, files.authority(), List.of(), FIRST_LIFETIME);
      certificates.issue(
          ServerKind.GATEWAY, files.authority(), gatewayHosts(shared), FIRST_LIFETIME);
    }
    configs.writeMembers(shared, zone, List.of());
  }

  /** Saves a new password, and returns the line with its hash. */
  private String newPassword(String file) throws IOException {
    String password = Passwords.generate(24);
    files.writePrivate(file, password + "\n");
    return Passwords.hash(password) + "\n";
  }

  /** Starts the servers, and registers the machine. */
  MachineState start(MachineState begun, SharedConfiguration shared)
      throws IOException, InterruptedException {
    ServerUnits units = new ServerUnits(files, machine);
    MachineState state = begun;
    files.journal().beforeStart();
    // The servers of an interrupted command may have other settings.
    ServerUnits.stopAll();
    if (!state.hasReached(Stage.FOUNDED)) {
      shell.say("Founding the cluster...");
      ServerConfigs configs = new ServerConfigs(files, machine);
      configs.writeFounder(shared, zone);
      ServerUnits.systemctl("start", ServerKind.NODE.unit());
      units.await(ServerKind.NODE, () -> false);
      configs.writeMembers(shared, zone, List.of());
      state = state.at(Stage.FOUNDED).save(files);
      ServerUnits.systemctl("stop", ServerKind.NODE.unit());
    }
    Files.deleteIfExists(files.path(ServerConfigs.ADMIN_HASH));
    shell.say("Starting the servers...");
    units.start();
    units.awaitAll();
    shell.say("Registering this machine...");
    MachineReply reply =
        new ServerCertificates(files, machine)
            .fetch(
                MachineClient.of(files, state),
                MachineClient.request(MachineRequest.Action.REGISTER_FIRST),
                files.authority());
    units.enableRenewals();
    return state.knowing(reply).save(files);
  }
}
