package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.membership.NodeRemoval;
import io.quorate.cli.output.Table;
import io.quorate.client.Admin;
import io.quorate.client.admin.MachineInfo;
import io.quorate.client.admin.MachineRequests.CreateMachineToken;
import io.quorate.client.admin.MachineRequests.ListMachineTokens;
import io.quorate.client.admin.MachineRequests.ListMachines;
import io.quorate.client.admin.MachineRequests.RemoveMachine;
import io.quorate.client.admin.MachineRequests.RevokeMachineToken;
import io.quorate.client.admin.MachineTokenInfo;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.certs.RootAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate machine}: the machines that {@code init} and {@code join} have set up. */
@Command(
    name = "machine",
    header = "Add, list and move machines, renew their certificates, and save the recovery file.",
    subcommands = {MoveCommand.class, RenewCommand.class, RotationCommand.Expel.class},
    footer = {"  quorate machine token", "  quorate machine list"})
public final class MachineCommand extends CommandGroup {
  enum MachineRole {
    BOTH,
    NODE,
    GATEWAY
  }

  /** The shell runs {@code echo} itself, so no process has the token among its arguments. */
  static String joinCommand(MachineTokenInfo created) {
    return "echo " + created.token() + " | quorate join --token-file -";
  }

  @Command(
      name = "token",
      header = "Print the command with which one machine joins.",
      description =
          "Its token gives full control of the cluster until it is used. You need the role admin.",
      footer = {
        "  quorate machine token",
        "  quorate machine token --role gateway --ttl 10m",
        "  quorate machine token --replace h2"
      })
  void token(
      @Mixin ResultOptions options,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              description = "The machine's servers: node, gateway or both (default: both).")
          @Nullable MachineRole role,
      @Option(
              names = "--replace",
              paramLabel = "MACHINE",
              description =
                  "Let it take the name, the role and the place of this machine, such as after a lost disk.")
          @Nullable String replaces,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              description = "How long it can be used, up to 7d (default: 1h).")
          @Nullable String ttl) {
    options.print(
        options
            .admin()
            .call(
                new CreateMachineToken(
                    role == null ? null : role.name().toLowerCase(Locale.ROOT), replaces, ttl)),
        MachineCommand::joinCommand);
  }

  @Command(
      name = "tokens",
      header = "List the recent tokens, and which machines have used them.",
      footer = "  quorate machine tokens")
  void tokens(@Mixin ResultOptions options) {
    options.print(tokenTable(), options.admin().call(new ListMachineTokens()));
  }

  @Command(
      name = "revoke-token",
      header = "Revoke a token.",
      footer = "  quorate machine revoke-token 3f9a1c07be52")
  void revokeToken(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "ID", description = "As quorate machine tokens shows it.")
          String id) {
    MachineTokenInfo revoked = options.admin().call(new RevokeMachineToken(id));
    options.print(tokenTable(), List.of(revoked));
    if (revoked.state().equals("used")) {
      shell.say(
          "warning: "
              + revoked.machine()
              + " has already joined with this token, and has the cluster's secrets");
    }
  }

  private static Table<MachineTokenInfo> tokenTable() {
    return Table.of(MachineTokenInfo.class)
        .text("ID", MachineTokenInfo::id)
        .text("ROLE", MachineTokenInfo::role)
        .text("STATE", MachineTokenInfo::state)
        .text("MACHINE", MachineTokenInfo::machine)
        .text("CREATED BY", MachineTokenInfo::createdBy)
        .text("EXPIRES", MachineTokenInfo::expiresAt);
  }

  @Command(
      name = "list",
      header = "List the machines, with the end of their certificates.",
      footer = "  quorate machine list")
  void list(@Mixin ResultOptions options) {
    options.print(
        Table.of(MachineInfo.class)
            .text("MACHINE", MachineInfo::name)
            .text("NODE", MachineInfo::node)
            .text("GATEWAY", MachineInfo::gateway)
            .text("JOINED", MachineInfo::joinedAt)
            .text("CERTIFICATES UNTIL", MachineInfo::certificatesExpireAt),
        options.admin().call(new ListMachines()));
  }

  @Command(
      name = "remove",
      header = "Remove a machine, so that the other servers reject it.",
      description = {
        "This also ends the session of its join, and revokes all unused tokens. To retire a machine",
        "with a node, run quorate cluster decommission, which first moves its replicas."
      },
      footer = "  quorate machine remove h4")
  void remove(
      @Mixin GatewayOptions options,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun,
      @Parameters(paramLabel = "MACHINE", description = "Its name.") String name) {
    Admin admin = options.admin();
    dryRun.confirm(
        shell,
        confirmation,
        "The cluster will reject the servers of "
            + name
            + " at once, and revoke all unused tokens.",
        name);
    Integer level = admin.cluster().formatLevel();
    MachineInfo removed = admin.call(new RemoveMachine(name));
    shell.say(name + " is removed. " + NodeRemoval.ERASE_MACHINE);
    if (level != null && level < FormatLevel.FLEET.number()) {
      shell.say(
          "warning: not all storage nodes are upgraded, so they admit its servers until its certificates expire at "
              + removed.certificatesExpireAt());
    }
    if (removed.node() != null) {
      shell.say(
          "warning: its node stays in the cluster until you run: quorate cluster decommission "
              + name);
    }
    options.awaitRevocation();
  }

  @Command(
      name = "recovery-file",
      header = "Save the file with which quorate init --recover rebuilds the cluster.",
      description = {
        "Run it as root on a machine with a node. The cluster does not have its root's key, so the",
        "command takes that key from --root-from, or keeps the one that FILE has."
      },
      footer = "  quorate machine recovery-file new.json --root-from quorate-recovery.json")
  void recoveryFile(
      @Parameters(paramLabel = "FILE", description = "The file to write (mode 0600).") Path file,
      @Option(names = "--force", description = "Replace a file that has other keys.") boolean force,
      @Option(
              names = "--root-from",
              paramLabel = "EARLIER",
              description = "An earlier recovery file, with the root's key.")
          @Nullable Path earlier)
      throws IOException, InterruptedException {
    UsageChecks.check(
        !Shell.isStream(file) && (Files.isRegularFile(file) || !Files.exists(file)),
        "FILE must be a regular file");
    try (MachineFiles files = MachineFiles.open()) {
      MachineState state = MachineState.require(files);
      if (!state.machine().has(ServerKind.NODE)) {
        throw CliException.conflict("run this command on a machine with a storage node");
      }
      Optional<RootAuthority> root =
          earlier == null ? Optional.empty() : RecoveryFile.read(earlier).root();
      if (earlier != null && (root.isEmpty() || !files.trusts(root.get()))) {
        throw CliException.conflict(
            earlier
                + " lacks the key of this cluster's root; give the file that quorate init or the last change of the root has saved, or leave out --root-from");
      }
      // Through the root, an expelled machine could forge the file's content.
      MachineClient client = new MachineClient(ClusterTrust.asServers(files.authorities()), state);
      RecoveryFile.save(file, force, root, client, files).missingRoot(files).ifPresent(shell::say);
    }
    shell.say(RecoveryFile.advice(file));
  }
}
