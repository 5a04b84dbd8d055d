package io.quorate.cli.backup;

import static io.quorate.cli.ExpectedError.emptyIf;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.WholeFile;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.PriorityOption;
import io.quorate.cli.job.WaitOption;
import io.quorate.cli.output.Format;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupFileRequests.AcceptBackup;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.AdoptBackupStore;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.CreateGroupBackup;
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.GetBackupStatus;
import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.ListRestores;
import io.quorate.client.admin.BackupRequests.TryBackup;
import io.quorate.client.admin.BackupRequests.TryBackupStore;
import io.quorate.client.admin.BackupRequests.VerifyBackup;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.JobInfo;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.StoredBackups;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate backup}: backups of tenants in the nodes' backup store. */
@Command(
    name = "backup",
    header = "Back up tenants and the cluster, as an operator or a tenant's owner.",
    footer = {
      "  quorate backup create --tenant acme",
      "  quorate backup list",
      "  quorate backup verify acme-20261231-3f9a1c-12"
    })
public final class BackupCommand extends CommandGroup {
  public static final String ID = "The backup, as `quorate backup list` shows it.";

  /** Verifying reads all of a backup. */
  private static final int TIMEOUT_SECONDS = 600;

  /** A download waits for the store before each piece. */
  private static final int TRANSFER_SECONDS = 90;

  private static final int STATUS_TIMEOUT_SECONDS = 60;

  /** The scope of a backup: a tenant, a group or the cluster. */
  static final class Scope {
    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "The tenant whose keys are backed up.")
    private @Nullable String tenant;

    @Option(names = "--cluster", description = "Back up all tenants.")
    @SuppressWarnings("unused") // implied when the other options are absent
    private boolean isCluster;

    @Option(
        names = "--group",
        paramLabel = "GROUP",
        description = "Back up the keys that all tenants have in one Raft group.")
    private @Nullable String group;

    AdminRequest<JobInfo> request(@Nullable String priority, @Nullable Integer keep) {
      return group == null
          ? new CreateBackup(
              tenant == null ? Principal.SYSTEM_TENANT : tenant, null, priority, keep)
          : new CreateGroupBackup(group, priority, keep);
    }
  }

  /** JSON and YAML output: the backup id, with the backup or, if it is incomplete, its job. */
  private record Created<T>(String id, List<T> items) {}

  private static Table<BackupInfo> table() {
    return manifests().text("SCHEDULED", backup -> backup.scheduled() ? "yes" : "no");
  }

  private static Table<BackupInfo> manifests() {
    return Table.of(BackupInfo.class)
        .text("BACKUP", BackupInfo::backupId)
        .text("OF", backup -> backup.group() == null ? backup.tenant() : backup.group())
        .number("KEYS", BackupInfo::keys)
        .text("SIZE", backup -> Units.bytes(backup.sizeBytes()))
        .text("CREATED", BackupInfo::createdAt);
  }

  @Command(
      name = "create",
      header = "Back up a tenant, a group, or the whole cluster.",
      description = {
        "Reads and writes continue during the backup. A cluster backup contains all tenants with",
        "their keys, users, roles and API keys. With -o json, the result has the new backup's id."
      },
      footer = {
        "  quorate backup create --tenant acme",
        "  quorate backup create --cluster --try --keep 7",
        "  quorate backup create --cluster --no-wait"
      })
  int create(
      @Mixin ResultOptions options,
      @ArgGroup(multiplicity = "1") Scope scope,
      @Mixin WaitOption waitOption,
      @Mixin PriorityOption priority,
      @Option(
              names = "--keep",
              paramLabel = "N",
              description =
                  "Keep the last N of the backups that you have made of the same subject with --keep, and delete the older ones.")
          @Nullable Integer keep,
      @Option(names = "--try", description = "Test the new backup, as `quorate backup try` does.")
          boolean tests) {
    if (tests && !waitOption.waits) {
      throw CliException.usage("--try must wait for the backup; omit --no-wait");
    }
    Admin admin = options.admin();
    JobInfo job = admin.call(scope.request(priority.name, keep));
    String backupId = backupIdOf(job);
    if (waitOption.waits) {
      JobWait wait = new JobWait(shell, admin);
      job = wait.untilEnded(job);
      JobWait.comment(shell, job);
      if (tests && job.state().equals("ok")) {
        job = wait.untilEnded(admin.call(new TryBackup(backupId, priority.name)));
        JobWait.comment(shell, job);
      }
      if (job.state().equals("ok")) {
        print(options, backupId, table(), admin.call(new GetBackup(backupId)));
        return ExitCode.OK;
      }
    }
    print(options, backupId, JobCommand.table(), job);
    if (job.error() != null && options.format() != Format.TABLE) {
      // A script reads the result, and its log gets only this.
      shell.say("error: " + job.description() + " failed: " + job.error());
    }
    return waitOption.waits ? ExitCode.CONFLICT : ExitCode.OK;
  }

  public static String backupIdOf(JobInfo creation) {
    return creation.target().substring(creation.target().indexOf('/') + 1);
  }

  private static <T> void print(ResultOptions options, String backupId, Table<T> table, T item) {
    if (options.format() == Format.JSON || options.format() == Format.YAML) {
      options.print(new Created<>(backupId, List.of(item)), Created::id);
    } else {
      options.print(table, List.of(item));
    }
  }

  @Command(
      name = "list",
      header = "List the backups, newest first.",
      description = "KIND and TESTED come from the last 1,000 jobs, so they need a cluster.",
      footer = "  quorate backup list")
  void list(@Mixin ResultOptions options, @Mixin StoreOptions store) {
    Optional<StoredBackups> stored = store.open();
    if (stored.isPresent()) {
      options.print(table(), stored.get().list());
      return;
    }
    Admin admin = options.admin();
    List<BackupInfo> backups = admin.call(new ListBackups());
    BackupStates states = new BackupStates(admin.call(new ListRestores()));
    options.print(manifests().text("KIND", states::kind).text("TESTED", states::tested), backups);
  }

  @Command(
      name = "show",
      header = "Show the files of a backup and their revisions.",
      footer = {
        "  quorate backup show acme-20261231-3f9a1c-12",
        "  quorate backup show acme-20261231-3f9a1c-12 --directory /backups"
      })
  void show(
      @Mixin ResultOptions options,
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "BACKUP", description = ID) String backup) {
    Table<BackupInfo.Part> parts =
        Table.of(BackupInfo.Part.class)
            .text("FILE", BackupInfo.Part::file)
            .text("GROUP", BackupInfo.Part::groupId)
            .number("REVISION", BackupInfo.Part::revision)
            .number("KEYS", BackupInfo.Part::keys)
            .text("SIZE", part -> Units.bytes(part.sizeBytes()));
    BackupInfo found =
        store.readOrCall(stored -> stored.read(backup), options, new GetBackup(backup));
    options.print(parts, found.parts());
    found.tenants().stream()
        .filter(tenant -> tenant.savedShards() != null)
        .forEach(tenant -> shell.say(tenant.name() + ": shards " + tenant.savedShards()));
  }

  @Command(
      name = "verify",
      header = "Read all of a backup and compare it with its checksums.",
      footer = {
        "  quorate backup verify acme-20261231-3f9a1c-12",
        "  quorate backup verify acme-20261231-3f9a1c-12 --directory /backups --key-file backup.key"
      })
  void verify(
      @Mixin ResultOptions options,
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "BACKUP", description = ID) String backup) {
    options.timeoutAtLeast(TIMEOUT_SECONDS);
    options.print(
        store.readOrCall(stored -> stored.verify(backup), options, new VerifyBackup(backup)),
        BackupCommand::intact);
  }

  private static String intact(BackupInfo backup) {
    return "%s is intact: %s keys, %s"
        .formatted(backup.backupId(), backup.keys(), Units.bytes(backup.sizeBytes()));
  }

  @Command(
      name = "download",
      header = "Download a backup as one encrypted file.",
      description = {
        "The file is encrypted with the cluster's backup key. To take it to another cluster, give a",
        "key of your own, which needs the right to restore the backup. The file appears only when",
        "it is complete and matches its checksum."
      },
      footer = {
        "  quorate backup download acme-20261231-3f9a1c-12 acme.qbackup",
        "  quorate backup download acme-20261231-3f9a1c-12 acme.qbackup --key-file transport.key"
      })
  void download(
      @Mixin GatewayOptions options,
      @Parameters(paramLabel = "BACKUP", description = ID) String backup,
      @Parameters(paramLabel = "FILE", description = "The file to write; - is standard output.")
          Path file,
      @Option(
              names = "--key-file",
              paramLabel = "FILE",
              description = "Encrypt with this key, made by `openssl rand -base64 32`.")
          @Nullable Path keyFile)
      throws IOException {
    options.timeoutAtLeast(TRANSFER_SECONDS);
    new BackupTransfer(shell, options.admin(), keyFile).download(backup, file);
  }

  @Command(
      name = "upload",
      header = "Upload a downloaded file as a new backup.",
      description = {
        "The cluster checks all of the file before it lists the backup, which gets a new id. With",
        "-o json, the result has that id. Only admins can upload the backup of a cluster or group."
      },
      footer = {
        "  quorate backup upload acme.qbackup",
        "  quorate backup upload acme.qbackup --key-file transport.key"
      })
  void upload(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "FILE", description = "The file to read; - is standard input.")
          Path file,
      @Option(
              names = "--key-file",
              paramLabel = "FILE",
              description =
                  "The key that the file was downloaded with, unless this cluster has it.")
          @Nullable Path keyFile)
      throws IOException {
    UsageChecks.check(
        keyFile == null || !Shell.isStream(keyFile) || !Shell.isStream(file),
        "standard input can't have both the key and the file");
    BackupInfo backup = new BackupTransfer(shell, options.admin(), keyFile).upload(file);
    print(options, backup.backupId(), manifests(), backup);
  }

  @Command(
      name = "adopt-store",
      header = "Accept the configured backup store as the cluster's, after the old one was lost.",
      description = {
        "Nodes reject a store that lacks the cluster's marker file, since it may be an empty mount",
        "point. Check that the store is mounted on all nodes before you run this."
      },
      footer = "  quorate backup adopt-store")
  void adoptStore(
      @Mixin ResultOptions options, @Mixin Confirmation confirmation, @Mixin DryRun dryRun) {
    Admin admin = options.admin();
    if (dryRun.isRequested()) {
      var unused = admin.nodes(); // Fails without a gateway or a session of staff.
    }
    dryRun.confirm(
        shell,
        confirmation,
        "The cluster will use the store that its nodes are configured with, also if it is empty.",
        "adopt");
    options.print(
        admin.call(new AdoptBackupStore()),
        store -> "The backup store is %s. Make new backups now.".formatted(store.location()));
  }

  @Command(
      name = "accept",
      header = "Trust a backup that the backup key does not authenticate.",
      description = {
        "Nodes reject an unencrypted backup, and one of release 0.7.0 or earlier that has reached",
        "the store after the upgrade. Anyone who can write to the store can have forged it, so",
        "accept only a backup whose origin you know. An unencrypted backup's archive is accepted too."
      },
      footer = "  quorate backup accept acme-20261231-3f9a1c-12")
  void accept(
      @Mixin ResultOptions options,
      @Parameters(
              paramLabel = "BACKUP",
              description = "The name of the backup's directory in the store.")
          String backup) {
    options.print(
        options.admin().call(new AcceptBackup(backup)),
        accepted ->
            "Accepted %s, a backup of %s from %s."
                .formatted(accepted.backupId(), accepted.tenant(), accepted.createdAt()));
  }

  @Command(
      name = "extract",
      header = "Write the keys of a tenant from a backup to a file, without a cluster.",
      description = {
        "The backup is verified first. `quorate kv import` takes the file. Keys with a lease, and",
        "keys that have expired, are left out.",
        "",
        "With --format etcd, the file is a snapshot for `etcdutl snapshot restore`. It has the keys",
        "with a lease too, and each lease gets 60 seconds. $TMPDIR needs space for a copy of the keys."
      },
      footer = {
        "  quorate backup extract acme-20261231-3f9a1c-12 keys.ndjson --directory /backups",
        "  quorate backup extract k8s-20261231-3f9a1c-14 etcd.db --format etcd --directory /backups",
        "  quorate backup extract system-20261231-3f9a1c-13 - --tenant acme --config n1.yaml"
      })
  void extract(
      @Mixin StoreOptions store,
      @Parameters(paramLabel = "BACKUP", description = ID) String backup,
      @Parameters(paramLabel = "FILE", description = "The file to write; - is standard output.")
          Path file,
      @Option(
              names = "--tenant",
              paramLabel = "TENANT",
              description = "The tenant to extract, if the backup has several.")
          @Nullable String tenant,
      @Option(
              names = "--format",
              paramLabel = "FORMAT",
              defaultValue = "ndjson",
              description = "ndjson or etcd (default: ${DEFAULT-VALUE}).")
          String format)
      throws IOException {
    boolean isEtcd = format.equals("etcd");
    UsageChecks.check(isEtcd || format.equals("ndjson"), "--format must be ndjson or etcd");
    StoredBackups stored =
        store
            .open()
            .orElseThrow(
                () -> CliException.usage("name the backup store, by --directory or --config"));
    if (tenant != null) {
      warnIfOfAnother(shell, stored.read(backup), "--tenant", tenant);
    }
    String source = Objects.requireNonNullElse(tenant, "");
    long[] keys = new long[1];
    BackupSnapshot snapshot = new BackupSnapshot(stored, backup, source, shell);
    WholeFile.write(
        shell,
        file,
        out -> keys[0] = isEtcd ? snapshot.writeTo(out) : stored.extract(backup, source, out));
    shell.say(keys[0] + " keys");
  }

  /** A tenant's backup yields that tenant's keys, whichever tenant the option names. */
  public static void warnIfOfAnother(Shell shell, BackupInfo backup, String option, String tenant) {
    shell.warnIfIgnored(
        backup.shards() > 0 && !backup.tenant().equals(tenant),
        option,
        "the backup has only the keys of " + backup.tenant());
  }

  @Command(
      name = "try",
      header = "Test a backup of any kind, or all backups and the archive.",
      description = {
        "A test decrypts and decodes every key, as a restore does, and writes to no group.",
        "`quorate backup status` and the cluster's health show the result."
      },
      footer = {"  quorate backup try acme-20261231-3f9a1c-12", "  quorate backup try --all"})
  int tryRestore(
      @Mixin ResultOptions options,
      @Mixin WaitOption waitOption,
      @Mixin PriorityOption priority,
      @Option(names = "--all", description = "Test all backups of this cluster, and its archive.")
          boolean isAll,
      @Parameters(paramLabel = "BACKUP", arity = "0..1", description = ID)
          @Nullable String backup) {
    UsageChecks.check(isAll == (backup == null), "name either a BACKUP, or all of them with --all");
    Admin admin = options.admin();
    JobInfo job =
        admin.call(
            backup == null
                ? new TryBackupStore(priority.name)
                : new TryBackup(backup, priority.name));
    int code = new JobWait(shell, admin).report(options, JobCommand.table(), job, waitOption.waits);
    if (waitOption.waits && code == ExitCode.OK) {
      shell.say(counts(admin, backup));
    }
    return code;
  }

  /** The test has passed, so a failure to get its counts does not fail the command. */
  private static String counts(Admin admin, @Nullable String backup) {
    try {
      if (backup != null) {
        return intact(admin.call(new GetBackup(backup)));
      }
      return "Backups that have passed: "
          + admin.call(new GetBackupStatus(null)).backups().stream()
              .filter(one -> one.state().equals(BackupCondition.PASSED))
              .count();
    } catch (QuorateException e) {
      return "The test has passed, but its counts are unavailable: " + e.detail();
    }
  }

  @Command(
      name = "status",
      header = "Show to which times the cluster and its tenants can be restored.",
      description = {
        "For one tenant, it lists all restorable times and the gaps between them. The exit code is 6",
        "if a backup or a file of the archive can't be used."
      },
      footer = {
        "  quorate backup status",
        "  quorate backup status acme",
        "  quorate backup status --cluster"
      })
  int status(
      @Mixin ResultOptions options,
      @Option(names = "--cluster", description = "Show all times of the whole cluster.")
          boolean isCluster,
      @Parameters(
              paramLabel = "TENANT",
              arity = "0..1",
              description = "Show all times of this tenant.")
          @Nullable String tenant) {
    UsageChecks.check(
        !isCluster || tenant == null, "name either a TENANT, or the whole cluster with --cluster");
    options.timeoutAtLeast(STATUS_TIMEOUT_SECONDS);
    BackupStatus status =
        options.admin().call(new GetBackupStatus(isCluster ? Principal.SYSTEM_TENANT : tenant));
    BackupStatusText.print(shell, options, status);
    return BackupStatusText.problems(status).isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(
      name = "schedule",
      header = "Schedule backups of a tenant or group; omitted options are unchanged.",
      description = {
        "To back up the whole cluster, give --cluster.",
        "The cron expression has five fields: minute, hour, day of month, month and day of week.",
        "A backup that was missed while the cluster was down runs when it is up again."
      },
      footer = {
        "  quorate backup schedule acme --cron '0 3 * * *'",
        "  quorate backup schedule acme --cron '0 * * * *' --time-zone Europe/Berlin --keep 48",
        "  quorate backup schedule acme --cron '0 3 * * *' --keep-weeks 5 --keep-months 12 --try",
        "  quorate backup schedule acme --cron '0 4 * * *' --keep-weeks 0 --no-try",
        "  quorate backup schedule --group g1 --cron @daily"
      })
  void schedule(
      @Mixin ResultOptions options,
      @Mixin ScheduleSubject subject,
      @Mixin ScheduleOptions schedule) {
    String tenant = subject.tenant();
    Admin admin = options.admin();
    BackupScheduleInfo present =
        admin.call(new ListBackupSchedules()).stream()
            .filter(subject::has)
            .findFirst()
            .orElse(null);
    BackupScheduleInfo set = admin.call(subject.schedule(schedule.request(tenant, present)));
    if (present != null) {
      shell.say(ScheduleOptions.changes(present, set));
    }
    options.print(schedules(), List.of(set));
  }

  @Command(
      name = "unschedule",
      header = "End the backup schedule of a tenant or group; its backups stay.",
      footer = "  quorate backup unschedule acme")
  void unschedule(@Mixin GatewayOptions options, @Mixin ScheduleSubject subject) {
    AdminRequest<Void> request = subject.unschedule();
    var unused = options.admin().call(request);
  }

  @Command(
      name = "schedules",
      header = "List the backup schedules.",
      footer = "  quorate backup schedules")
  void schedules(@Mixin ResultOptions options) {
    options.print(schedules(), options.admin().call(new ListBackupSchedules()));
  }

  private static Table<BackupScheduleInfo> schedules() {
    return Table.of(BackupScheduleInfo.class)
        .text("TENANT", ScheduleSubject::name)
        .text("CRON", BackupScheduleInfo::cron)
        .text("TIME ZONE", BackupScheduleInfo::timeZone)
        .number("KEEP", BackupScheduleInfo::keep)
        .text("NEXT", BackupScheduleInfo::nextAt)
        .text("TEST RESTORE", schedule -> schedule.trial() ? "yes" : "no")
        .text("RETENTION", BackupScheduleInfo::retention)
        .text("PRIORITY", BackupScheduleInfo::priority);
  }

  @Command(
      name = "delete",
      header = "Delete a backup.",
      footer = "  quorate backup delete acme-20261231-3f9a1c-12 --yes")
  void delete(
      @Mixin ResultOptions options,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun,
      @Parameters(paramLabel = "BACKUP", description = ID) String backup) {
    Admin admin = options.admin();
    dryRun.confirm(shell, confirmation, "This deletes " + description(admin, backup) + ".", backup);
    options.print(table(), List.of(admin.call(new DeleteBackup(backup))));
  }

  private static String description(Admin admin, String backup) {
    BackupInfo present =
        emptyIf(ErrorCode.BACKUP_DAMAGED, () -> admin.call(new GetBackup(backup))).orElse(null);
    return present == null
        ? "a damaged backup"
        : "a backup of %s with %s keys"
            .formatted(
                Objects.requireNonNullElse(present.group(), present.tenant()), present.keys());
  }
}
