package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.cluster.JobWait;
import io.quorate.cli.context.SavedSessions;
import io.quorate.cli.machine.MachineState.Origin;
import io.quorate.cli.machine.MachineState.Stage;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.BackupRequests.TryBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MachineRequests.CreateMachineToken;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.proto.access.Principal;
import io.quorate.proto.auth.Role;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.certs.RootAuthority;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.machine.MachineTokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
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
      "  quorate init --adopt --authority certs"
    })
public final class InitCommand extends ShellCommand implements Callable<Integer> {
  private static final String ADMIN = "admin";
  private static final String REPEAT = "Remove the cause, and repeat this command";

  @Mixin MachineOptions options = new MachineOptions();
  @Mixin ClusterOptions cluster = new ClusterOptions();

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
      description = "With --recover: the backup to begin with (default: the newest).")
  @Nullable String backup;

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
        recover != null || (backup == null && at == null && !joinsFirst),
        "--backup, --at and --join-first need --recover");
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
    if (cluster.store != null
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
        recover == null ? null : new Rebuild(shell, RecoveryFile.read(recover), backup, at);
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
    Optional<RestoreCluster> restore =
        Preflight.hasStore(shared)
            ? new StoreCheck(shell, files, first.machine()).run(state, shared, rebuild)
            : Optional.empty();
    shell.say("Writing the keys and the configuration...");
    if (rebuild == null && cluster.authority == null && !files.hasData()) {
      newRoot.save(root, shared);
    }
    first.writeFiles(state, shared);
    state = first.start(state, shared);
    String user =
        rebuild == null
            ? ADMIN
            : "recovery-"
                + MachineTokens.id(MachineTokens.digest(state.key().publicBytes())).substring(0, 4);
    Admin admin = signIn(files, first.machine(), user);
    if (restore.isPresent()) {
      if (joinsFirst) {
        printJoins(admin);
        shell.say(
            "Nothing is restored yet. When the machines have joined, repeat this command without --join-first.");
        return;
      }
      shell.say("Restoring the cluster...");
      Rebuild.restore(shell, admin, restore.get());
      state = state.at(Stage.RESTORED).save(files);
    }
    if (Preflight.hasStore(shared)) {
      backUp(admin);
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
    summarize(files, first.machine(), user, Preflight.hasStore(shared));
    printJoins(admin);
    first.finish(state);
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
    RecoveryFile.requireWritable(recoveryFile(), shared);
    if (rebuild != null) {
      UsageChecks.check(
          Preflight.hasStore(shared),
          "the recovery file names no backup store; give --backup-store");
      first.requireSameKeys(cluster.applyTo(rebuild.file().shared(), shell));
      if (unfinished.isEmpty()) {
        rebuild.requireGatewaysStopped();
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
    if (user.equals(ADMIN)) {
      var unused = sessions.signIn("default", ADMIN, password);
    }
    try {
      return sessions.signIn(Principal.SYSTEM_TENANT, user, password).admin();
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.UNAUTHENTICATED || user.equals(ADMIN)) {
        throw e;
      }
      var unused =
          sessions
              .signIn(Principal.SYSTEM_TENANT, ADMIN, password)
              .admin()
              .call(new CreateUser(user, List.of(Role.ADMIN.id()), password, false, null));
      return sessions.signIn(Principal.SYSTEM_TENANT, user, password).admin();
    }
  }

  private void backUp(Admin admin) {
    shell.say("Making and testing a first backup...");
    JobWait jobs = new JobWait(shell, admin);
    // The job of an interrupted command would exclude a new one.
    admin.call(new ListJobs()).stream().filter(job -> !job.hasEnded()).forEach(jobs::untilEnded);
    JobInfo made = jobs.requireOk(admin.call(new CreateBackup(Principal.SYSTEM_TENANT)), REPEAT);
    jobs.requireOk(admin.call(new TryBackup(made.target().substring("backup/".length()))), REPEAT);
    if (admin.call(new ListBackupSchedules()).stream()
        .noneMatch(schedule -> schedule.tenant().equals(Principal.SYSTEM_TENANT))) {
      var unused =
          admin.call(
              new ScheduleBackups(
                  Principal.SYSTEM_TENANT, "0 3 * * *", null, 7, null, null, null, true));
      shell.say("The cluster makes and tests a backup each night at 3:00 UTC, and keeps seven.");
    }
  }

  private void summarize(MachineFiles files, Machine machine, String user, boolean hasStore) {
    shell.say(
        "\nThe cluster serves at %s, with the web UI at /ui/. Clients trust %s."
            .formatted(machine.url(), files.authorities()));
    shell.say(
        "You are signed in as %s, whose password is in %s."
            .formatted(user, files.path(FirstMachine.PASSWORD)));
    if (!user.equals(ADMIN)) {
      shell.say(
          "The old users and API keys work again. To reset a lost password, run: quorate user password admin --tenant system");
      shell.say("When you have signed in as one of those users, run: quorate user delete " + user);
    }
    shell.say(RecoveryFile.advice(recoveryFile()));
    if (!hasStore) {
      shell.say(
          "warning: the cluster has no backups, so it can't be rebuilt if its machines are lost; see \"Set up a store\" in docs/operating/BACKUP.md");
    }
  }

  private void printJoins(Admin admin) {
    int missing = Memberships.LEAST_VOTERS - admin.nodes().size();
    if (missing > 0) {
      shell.say(
          "\nThe cluster survives no failure until it has three machines. Within an hour, run one of these commands on each further machine:");
    }
    for (int i = 0; i < missing; i++) {
      shell
          .out()
          .println(
              MachineCommand.joinCommand(admin.call(new CreateMachineToken(null, null, null))));
    }
    shell.out().flush();
  }
}
