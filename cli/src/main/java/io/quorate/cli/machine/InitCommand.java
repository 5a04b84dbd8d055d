package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.SavedSessions;
import io.quorate.cli.machine.MachineState.Origin;
import io.quorate.cli.machine.MachineState.Stage;
import io.quorate.cli.output.JsonOutput;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupFileRequests.AcceptBackup;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MachineRequests.CreateMachineToken;
import io.quorate.client.admin.MachineTokenInfo;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.certs.RootAuthority;
import io.quorate.model.machine.MachineTokens;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate init}: makes this machine the first of a new, a rebuilt or an adopted cluster. */
@Command(
    name = "init",
    header = "Start a production cluster on this machine.",
    description = {
      "Run it as root, after installing the package. It starts a node and a gateway with TLS, signs",
      "you in, saves a recovery file, and prints the commands for two more machines. With a backup",
      "store, it also turns on the archive and a tested backup each night. It never overwrites a",
      "cluster, and you can repeat it after an interruption."
    },
    footer = {
      "  quorate init --backup-store s3://backups/prod",
      "  quorate init --address kv1.example.com --gateway-host kv.example.com --zone a",
      "  quorate init --recover quorate-recovery.json",
      "  quorate init --recover quorate-recovery.json --backup ./night.qbackup",
      "  quorate init --adopt --authority certs"
    })
public final class InitCommand extends ShellCommand implements Callable<Integer> {
  private static final String ADMIN = "admin";

  @Mixin MachineOptions options = new MachineOptions();
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(names = "--json", description = "Print the tokens for further machines as JSON.")
  boolean json;

  @Option(
      names = "--recovery-file",
      paramLabel = "FILE",
      description =
          "Where to save the recovery file (default: that of --recover, or ./"
              + RecoveryFile.DEFAULT_NAME
              + ").")
  @Nullable Path namedRecoveryFile;

  @Option(
      names = "--recover",
      paramLabel = "FILE",
      description = "Rebuild a lost cluster from its recovery file and its backup store.")
  @Nullable Path recover;

  @Option(
      names = "--backup",
      paramLabel = "BACKUP",
      description =
          "With --recover: the id of the backup to begin with (default: the newest), or the path of a downloaded one, such as ./night.qbackup.")
  @Nullable String backup;

  @Option(
      names = "--accept-backup",
      description =
          "With the id of a --backup: trust it although the backup key does not authenticate it.")
  boolean acceptsBackup;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "With a downloaded --backup: the key that it was downloaded with, if any.")
  @Nullable Path keyFile;

  @Option(
      names = "--rehearse",
      description =
          "With --recover: build a copy beside the running cluster. It never changes the store or the recovery file.")
  boolean rehearses;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "With --recover: a time after --backup, or \"backup\" to use no archive (default: the latest archived time).")
  @Nullable String at;

  @Option(
      names = "--join-first",
      description =
          "With --recover: stop before the restore, so that machines can join. Then repeat the command without it.")
  boolean joinsFirst;

  @Override
  public Integer call() throws IOException, InterruptedException {
    UsageChecks.check(
        recover != null || (backup == null && at == null && !joinsFirst && !rehearses),
        "--backup, --at, --join-first and --rehearse need --recover");
    UsageChecks.check(
        at == null || at.equals(Rebuild.AT_BACKUP) || backup != null,
        "--at needs a --backup from before that time");
    UsageChecks.check(
        !options.adopts || (recover == null && !cluster.changesSettings()),
        "--adopt keeps the cluster's settings, so it takes only --authority and --recovery-file");
    try (MachineFiles files = MachineFiles.open()) {
      Optional<MachineState> earlier = MachineState.read(files);
      if (earlier.isPresent() && !earlier.get().isWritingFiles()) {
        CloneCheck.requireUnmoved(files, earlier.get());
      }
      if (options.adopts) {
        new Adoption(shell, files).registerFirst(options, cluster.authority, recoveryFile());
      } else if (earlier.filter(state -> state.hasReached(Stage.DONE)).isPresent()) {
        confirm(files, earlier.get());
      } else {
        setUp(files, earlier);
      }
    }
    return ExitCode.OK;
  }

  /**
   * A rebuild updates the file that it has read, unless that is a pipe or on a read-only volume.
   */
  private Path recoveryFile() {
    if (namedRecoveryFile != null) {
      return namedRecoveryFile;
    }
    return recover != null
            && Files.isRegularFile(recover, LinkOption.NOFOLLOW_LINKS)
            && Files.isWritable(recover)
        ? recover
        : Path.of(RecoveryFile.DEFAULT_NAME);
  }

  private Origin origin() {
    return recover == null ? Origin.INIT : Origin.RECOVER;
  }

  private void confirm(MachineFiles files, MachineState state)
      throws IOException, InterruptedException {
    if (state.origin() != origin() || !files.hasData()) {
      throw CliException.conflict(
          "this machine already belongs to a cluster, and nothing was changed. After a lost disk, run quorate join with a token of: quorate machine token --replace %s; %s"
              .formatted(state.machine().name(), MachineFiles.START_OVER));
    }
    if (recover != null
        && Adoption.settings(files, ServerKind.NODE).containsKey(Rebuild.READ_ONLY) != rehearses) {
      throw CliException.conflict(
          "this machine belongs to %s, and nothing was changed; %s"
              .formatted(rehearses ? "a rebuilt cluster" : "a rehearsal", MachineFiles.START_OVER));
    }
    if (cluster.store != null
        && !rehearses
        && Adoption.settings(files, ServerKind.NODE).keySet().stream()
            .noneMatch(Set.of("backup.directory", "backup.s3.bucket")::contains)) {
      throw CliException.conflict(
          "this machine's cluster exists, and has no backup store; to add one, see \"Set up a store\" in docs/operating/BACKUP.md");
    }
    JoinCommand.confirmMember(shell, files, state);
    shell.say("To add a machine, run: quorate machine token");
  }

  private void setUp(MachineFiles files, Optional<MachineState> earlier)
      throws IOException, InterruptedException {
    shell.say("Checking this machine...");
    Rebuild rebuild =
        recover == null
            ? null
            : new Rebuild(shell, RecoveryFile.read(recover), backup, at, acceptsBackup, rehearses);
    boolean hasDownload = rebuild != null && rebuild.download().isPresent();
    UsageChecks.check(hasDownload || keyFile == null, "--key-file needs a downloaded --backup");
    UsageChecks.check(
        !acceptsBackup || (backup != null && !hasDownload && !rehearses),
        "--accept-backup needs the id of a --backup, and changes the store, which --rehearse forbids");
    UsageChecks.check(
        !hasDownload || at == null || at.equals(Rebuild.AT_BACKUP),
        "--at needs the archive, which a downloaded backup lacks");
    FirstMachine first =
        new FirstMachine(
            shell,
            files,
            options.describe(EnumSet.allOf(ServerKind.class), List.of()),
            options.zone);
    MachineState state = first.check(origin(), earlier);
    NewRoot newRoot = new NewRoot(files, recoveryFile());
    RootAuthority root = newRoot.choose();
    SharedConfiguration shared = configuration(first, rebuild, root);
    boolean hasStore = Preflight.hasStore(shared);
    Optional<RestoreCluster> restore =
        hasStore
            ? new StoreCheck(shell, files, first.machine()).run(state, shared, rebuild)
            : Optional.empty();
    shell.say("Writing the keys and the configuration...");
    if (rebuild == null && cluster.authority == null && !files.hasData()) {
      newRoot.save(root, shared);
    }
    first.writeFiles(state, shared);
    ScratchStore scratch = new ScratchStore(files);
    boolean usesScratch = rebuild != null && !hasStore && !state.hasReached(Stage.RESTORED);
    if (usesScratch) {
      new ServerConfigs(files, first.machine())
          .writeMembers(scratch.addTo(shared), options.zone, List.of());
    }
    state = first.start(state, usesScratch ? scratch.addTo(shared) : shared);
    String user =
        rebuild == null
            ? ADMIN
            : "recovery-"
                + MachineTokens.id(MachineTokens.digest(state.key().publicBytes())).substring(0, 4);
    Admin admin = signIn(files, first.machine(), user);
    if (rebuild != null && !state.hasReached(Stage.RESTORED)) {
      if (joinsFirst) {
        printJoins(admin);
        shell.say(
            "Nothing is restored yet. When the machines have joined, repeat this command without --join-first.");
        return;
      }
      if (usesScratch) {
        scratch.create();
      }
      restore(admin, rebuild, restore, hasStore);
      state = state.at(Stage.RESTORED).save(files);
    }
    if (usesScratch) {
      first.writeFiles(state, shared);
      state = first.start(state, shared);
    }
    if (rebuild != null && !hasStore) {
      scratch.delete();
    }
    if (rehearses) {
      summarize(files, first.machine(), user);
      shell.say(
          "The rehearsal has changed neither the store nor the recovery file, and this cluster never will. It has production's data and secrets, so erase it when you are done; see \"Start over\" in docs/operating/INSTALL.md");
      first.finish(state);
      return;
    }
    if (hasStore) {
      new FirstBackup(shell, admin).run();
    }
    shell.say("Saving the recovery file...");
    RecoveryFile.save(
            recoveryFile(),
            false,
            rebuild == null ? newRoot.saved() : rebuild.file().root(),
            MachineClient.of(files, state),
            files)
        .missingRoot(files)
        .ifPresent(shell::say);
    newRoot.finish();
    summarize(files, first.machine(), user);
    advise(admin, user, hasStore);
    first.finish(state);
  }

  private void restore(
      Admin admin, Rebuild rebuild, Optional<RestoreCluster> planned, boolean hasStore)
      throws IOException {
    JobInfo job = Rebuild.begun(admin).orElse(null);
    if (job == null) {
      if (acceptsBackup) {
        var _ = admin.call(new AcceptBackup(planned.orElseThrow().backup()));
      }
      job =
          admin.call(
              planned.isPresent() ? planned.get() : rebuild.upload(admin, keyFile, hasStore));
    }
    shell.say(
        hasStore && !rehearses && rebuild.file().hasBackupKey()
            ? "Taking over from the old cluster, and restoring it..."
            : "Restoring the cluster...");
    rebuild.await(admin, job);
  }

  private SharedConfiguration configuration(
      FirstMachine first, @Nullable Rebuild rebuild, RootAuthority root)
      throws IOException, InterruptedException {
    Optional<SharedConfiguration> unfinished = first.unfinished();
    SharedConfiguration shared =
        cluster.applyTo(
            unfinished.orElse(
                rebuild == null ? ClusterOptions.newSecrets(root) : rebuild.file().shared()),
            shell);
    first.checkAuthority(shared);
    if (rebuild != null) {
      first.requireSameKeys(cluster.applyTo(rebuild.file().shared(), shell));
    }
    if (!rehearses) {
      RecoveryFile.requireWritable(recoveryFile(), shared);
    }
    if (rebuild != null) {
      shared = rebuild.configure(shared, unfinished);
      for (Path file :
          Stream.concat(rebuild.download().stream(), Stream.ofNullable(keyFile)).toList()) {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
          throw CliException.notFound("can't read the file " + file);
        }
      }
      if (rebuild.download().isPresent() && keyFile == null) {
        DownloadCheck.requireKey(rebuild.download().get(), shared);
      }
      if (!Preflight.hasStore(shared)) {
        UsageChecks.check(!joinsFirst, "--join-first needs a backup store that the machines share");
        if (unfinished.isEmpty()) {
          rebuild.requireOldSilent();
        }
      }
    }
    return shared;
  }

  /**
   * A rebuild gets a user of its own, because the restore brings back the old password of {@code
   * admin}.
   */
  private Admin signIn(MachineFiles files, Machine machine, String user) throws IOException {
    SavedSessions sessions = new SavedSessions(shell, machine.url(), files.authorities());
    String password = PrivateFiles.readSecret(files.path(FirstMachine.PASSWORD));
    if (user.equals(ADMIN) && files.exists(FirstMachine.DEFAULT_PASSWORD)) {
      var _ =
          sessions.signIn(
              "default", ADMIN, PrivateFiles.readSecret(files.path(FirstMachine.DEFAULT_PASSWORD)));
    }
    try {
      return sessions.signIn(Principal.SYSTEM_TENANT, user, password).admin();
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.UNAUTHENTICATED || user.equals(ADMIN)) {
        throw e;
      }
      var _ =
          sessions
              .signIn(Principal.SYSTEM_TENANT, ADMIN, password)
              .admin()
              .call(new CreateUser(user, List.of(Role.ADMIN.id()), password, false, null));
      return sessions.signIn(Principal.SYSTEM_TENANT, user, password).admin();
    }
  }

  private void summarize(MachineFiles files, Machine machine, String user) {
    shell.say(
        "\nThe cluster serves at %s, with the web UI at /ui/. Clients trust %s."
            .formatted(machine.url(), files.authorities()));
    shell.say(
        "You are signed in as %s, whose password is in %s."
            .formatted(user, files.path(FirstMachine.PASSWORD)));
    if (user.equals(ADMIN)) {
      shell.say(
          "The tenant default has its own admin, whose password is in %s."
              .formatted(files.path(FirstMachine.DEFAULT_PASSWORD)));
    } else {
      shell.say(
          "The old users and API keys work again. To reset a lost password, run: quorate user password admin --tenant system");
    }
  }

  /** In the order in which the operator can follow it: a token ends with its creator. */
  private void advise(Admin admin, String user, boolean hasStore) {
    shell.say(RecoveryFile.advice(recoveryFile()));
    if (!hasStore) {
      shell.say(
          "warning: the cluster has no backups, so it can't be rebuilt if its machines are lost; see \"Set up a store\" in docs/operating/BACKUP.md");
    }
    printJoins(admin);
    if (!user.equals(ADMIN)) {
      shell.say(
          "\nThis cluster has the secrets of the lost machines. If those may be in other hands, run: quorate cluster rotate-secrets --new-root");
      shell.say(
          "When the machines have joined, and you have signed in as one of the old users, run: quorate user delete "
              + user
              + " --tenant system");
    }
  }

  private void printJoins(Admin admin) {
    int missing = Memberships.LEAST_VOTERS - admin.nodes().size();
    if (missing > 0) {
      shell.say(
          "\nThe cluster survives no failure until it has three machines. Within an hour, run one of these commands on each further machine:");
    }
    List<MachineTokenInfo> tokens =
        IntStream.range(0, missing)
            .mapToObj(i -> admin.call(new CreateMachineToken(null, null, null)))
            .toList();
    if (json) {
      shell.out().println(JsonOutput.tree(Map.of("items", tokens)).toPrettyString());
    } else {
      tokens.forEach(token -> shell.out().println(MachineCommand.joinCommand(token)));
    }
    shell.out().flush();
  }
}
