package io.quorate.cli.restore;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.SelectorOptions;
import io.quorate.cli.TimeArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.backup.BackupCommand;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.PriorityOption;
import io.quorate.cli.job.RestoreChangesText;
import io.quorate.cli.job.WaitOption;
import io.quorate.cli.output.Table;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.CancelRestore;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.ListRestores;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.RestoreComparison;
import io.quorate.client.admin.RestorePlan;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate restore}: restores backups into new tenants, in place, or into a new cluster. */
@Command(
    name = "restore",
    header = "Restore backups, as an operator or a tenant's owner.",
    footer = {
      "  quorate restore plan acme-20261231-3f9a1c-12",
      "  quorate restore start acme-20261231-3f9a1c-12 --into acme-restored"
    })
public final class RestoreCommand extends CommandGroup {

  /** The time that a restore reaches. */
  static class TimeOption {
    @Option(
        names = "--at",
        paramLabel = "TIME",
        converter = TimeArgument.OrLatest.class,
        description = "Replay archived changes up to TIME: " + TimeArgument.FORMS + ", or latest.")
    @Nullable TimeArgument time;

    @Nullable String at() {
      return time == null ? null : time.forRequest();
    }
  }

  /** The options of all commands that start a restore. */
  static final class RunOptions extends TimeOption {
    @Mixin WaitOption waitOption = new WaitOption();
    @Mixin DryRun dryRun = new DryRun();
    @Mixin PriorityOption priority = new PriorityOption();
  }

  @Command(
      name = "plan",
      header = "Show what a restore would do, and change nothing.",
      description = {
        "By default, a tenant's backup is restored into a new tenant, a group's in place, and a",
        "cluster's into a new cluster. The estimated duration assumes a busy cluster. The plan of a",
        "restore in place counts the keys that would change, and names them to the tenant's owners.",
        "The exit code is 6 if the restore can't run now. A cluster's own backup only gets a warning."
      },
      footer = {
        "  quorate restore plan acme-20261231-3f9a1c-12 --into acme-restored",
        "  quorate restore plan acme-20261231-3f9a1c-12 --in-place acme --prefix users/"
      })
  int plan(
      @Mixin ResultOptions options,
      @Mixin BackupChoice choice,
      @Option(names = "--into", paramLabel = "TENANT", description = "The new tenant.")
          @Nullable String into,
      @Option(
              names = "--in-place",
              paramLabel = "TARGET",
              description = "The tenant or group whose current keys would be replaced.")
          @Nullable String target,
      @Mixin SelectorOptions keys,
      @Mixin TimeOption time) {
    keys.checkPrefixes("omit it");
    BackupChoice.Chosen chosen =
        choice.choose(shell, options, target == null ? choice.source : target, time.at());
    String backup = chosen.id();
    String source = target == null ? chosen.source() : choice.source;
    Admin admin = options.admin();
    BackupInfo found = admin.call(new GetBackup(backup));
    shell.warnIfIgnored(target != null && into != null, "--into", "--in-place creates no tenant");
    if (source != null && target != null) {
      shell.warnIfIgnored(!source.equals(target), "--source", "--in-place restores " + target);
    } else if (source != null) {
      BackupCommand.requireOf(found, "--source", source);
    }
    RestorePlan plan =
        admin.call(
            new PlanRestore(
                backup,
                into,
                found.shards() > 0 ? null : source,
                target,
                chosen.timeOr(time),
                keys.prefix(),
                keys.prefixes(),
                keys.patterns()));
    if (plan.kind().equals("new_cluster")
        && plan.obstacle() != null
        && admin.cluster().clusterId().equals(found.clusterId())) {
      RestorePlanText.printForAnotherCluster(options, found, plan);
      return ExitCode.OK;
    }
    return RestorePlanText.print(options, found, plan);
  }

  /** Prints the plan of a restore, which must be of the command's kind. */
  private int preview(
      ResultOptions options,
      String kind,
      String backup,
      Function<BackupInfo, PlanRestore> request) {
    Admin admin = options.admin();
    BackupInfo found = admin.call(new GetBackup(backup));
    RestorePlan plan = admin.call(request.apply(found));
    if (!plan.kind().equals(kind)) {
      throw CliException.conflict(
          "this command can't restore %s with these options; see: quorate restore plan %1$s"
              .formatted(backup));
    }
    int code = RestorePlanText.print(options, found, plan);
    shell.say(DryRun.NOTE);
    return code;
  }

  /**
   * Adds the time that was reached, and a tenant column: when an owner restores, the new tenant's
   * name is generated.
   */
  private static Table<JobInfo> table() {
    return JobCommand.table().text("TENANT", JobInfo::tenant).text("STATE OF", JobInfo::reachedAt);
  }

  @Command(
      name = "status",
      header = "Show a restore, or the last restores.",
      footer = {"  quorate restore status", "  quorate restore status 12"})
  void status(
      @Mixin ResultOptions options,
      @Parameters(
              paramLabel = "JOB",
              arity = "0..1",
              description = "The restore's job, as `quorate restore start` shows it.")
          @Nullable String job) {
    Admin admin = options.admin();
    options.print(
        table(),
        job == null ? admin.call(new ListRestores()) : List.of(admin.call(new GetJob(job))));
  }

  @Command(
      name = "cancel",
      header = "Cancel a restore.",
      description = {
        "A restore into a new tenant deletes that tenant, and one in place is rolled back. With",
        "--online, the written keys stay; to undo them, restore the backup that it",
        "made before it started."
      },
      footer = "  quorate restore cancel 12")
  void cancel(
      @Mixin ResultOptions options,
      @Parameters(
              paramLabel = "JOB",
              description = "The restore's job, as `quorate restore start` shows it.")
          String job) {
    options.print(table(), List.of(options.admin().call(new CancelRestore(job))));
  }

  @Command(
      name = "start",
      header = "Restore a backup into a new tenant.",
      description = {
        "The new tenant is suspended until it has all keys. Leases begin their TTL again. Locks",
        "and expired keys are not restored. The new tenant has no users: create one with",
        "`quorate user create --tenant TENANT`. `quorate restore cancel` stops the restore.",
        "If a tenant's owner runs the restore, the new tenant gets a generated name, and is deleted",
        "after a week. That owner opens it with `quorate context switch TENANT`."
      },
      footer = {
        "  quorate restore start acme-20261231-3f9a1c-12 --into acme-restored",
        "  quorate restore start --source acme --into acme-2 --at 2026-12-31T14:05:00Z"
      })
  int start(
      @Mixin ResultOptions options,
      @Mixin BackupChoice choice,
      @Option(
              names = "--into",
              paramLabel = "TENANT",
              description = "Name of the new tenant; omit it if you are a tenant's owner.")
          @Nullable String into,
      @Option(
              names = "--shards",
              paramLabel = "N",
              description = "Number of shards, a power of two (default: as many as it had).")
          @Nullable Integer shards,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              description = "Restore only keys with this prefix.")
          @Nullable String prefix,
      @Mixin RunOptions run) {
    SelectorOptions.checkPrefix(prefix, "omit it");
    BackupChoice.Chosen chosen = choice.choose(shell, options, choice.source, run.at());
    String backup = chosen.id();
    String source = chosen.source();
    if (run.dryRun.isRequested()) {
      UsageChecks.check(
          shards == null || Integer.bitCount(shards) == 1, "--shards must be a power of two");
      return preview(
          options,
          "new_tenant",
          backup,
          found ->
              new PlanRestore(
                  backup,
                  into,
                  found.shards() > 0 ? null : source,
                  null,
                  chosen.timeOr(run),
                  prefix));
    }
    Admin admin = options.admin();
    if (source != null) {
      BackupCommand.requireOf(admin.call(new GetBackup(backup)), "--source", source);
    }
    JobInfo begun =
        admin.call(
            new RestoreBackup(
                backup, into, shards, source, chosen.timeOr(run), prefix, run.priority.name));
    return new JobWait(shell, admin).report(options, table(), begun, run.waitOption.waits);
  }

  @Command(
      name = "in-place",
      header = "Restore a backup over the current keys of its tenant, or of its group.",
      description = {
        "The current keys are backed up first, and the command that undoes this is printed. Then keys that",
        "differ are written, and those that the backup lacks are deleted, in one step while the",
        "tenant is paused. Locks are not changed. Exit code 6: the restore has failed, or had to skip",
        "keys. A group's backup pauses all its tenants, wherever their shards are now."
      },
      footer = {
        "  quorate restore in-place acme-20261231-3f9a1c-12 acme",
        "  quorate restore in-place acme --at 2h",
        "  quorate restore in-place acme-20261231-3f9a1c-12 acme --prefix users/",
        "  quorate restore in-place acme-20261231-3f9a1c-12 acme --pattern 'teams/*/shop/'"
      })
  int inPlace(
      @Mixin ResultOptions options,
      @Mixin Confirmation confirmation,
      @Parameters(
              paramLabel = "BACKUP",
              description =
                  BackupCommand.ID
                      + " With --at, you can leave it out for the last one before that time.")
          String first,
      @Parameters(
              paramLabel = "TARGET",
              arity = "0..1",
              description = "The tenant whose keys are replaced; for a group's backup, the group.")
          @Nullable String second,
      @Mixin SelectorOptions keys,
      @Mixin PauseOptions pause,
      @Mixin RunOptions run) {
    keys.checkPrefixes("omit it");
    UsageChecks.check(
        second != null || run.time != null,
        "name a BACKUP and its TARGET, or a tenant and a time with --at");
    String target = second == null ? first : second;
    BackupChoice choice = new BackupChoice();
    choice.named = second == null ? null : first;
    BackupChoice.Chosen chosen = choice.choose(shell, options, target, run.at());
    String backup = chosen.id();
    Function<@Nullable String, PlanRestore> plan =
        at ->
            new PlanRestore(
                backup, null, null, target, at, keys.prefix(), keys.prefixes(), keys.patterns());
    if (run.dryRun.isRequested()) {
      return preview(options, "in_place", backup, found -> plan.apply(chosen.timeOr(run)));
    }
    Admin admin = options.admin();
    BackupInfo found = admin.call(new GetBackup(backup));
    String consequences =
        confirmation.isSkipped()
            ? ""
            : RestorePlanText.consequences(admin.call(plan.apply(chosen.timeOr(run))));
    confirmation.ask(
        shell,
        "This replaces the keys of %s%s by those of %s.%s"
            .formatted(
                target,
                keys.hasSeveral()
                    ? " that match " + String.join(" or ", keys.all())
                    : keys.isEmpty() ? "" : " that begin with " + keys.prefix(),
                run.time == null ? found.createdAt() : run.time.absolute(),
                consequences),
        target);
    JobInfo begun =
        admin.call(
            new RestoreInPlace(
                backup,
                target,
                chosen.timeOr(run),
                keys.prefix(),
                run.priority.name,
                keys.prefixes(),
                keys.patterns(),
                pause.online,
                pause.controllersStopped));
    shell.say("The present keys will be saved as backup " + begun.savedAs());
    shell.say(
        "To undo this: "
            + "quorate restore in-place %s %s %s"
                .formatted(begun.savedAs(), target, keys.arguments())
                .strip()
            + options.connectionArguments());
    JobWait wait = new JobWait(shell, admin);
    JobInfo job = run.waitOption.waits ? wait.untilEnded(begun) : begun;
    int code = wait.report(options, table(), job, run.waitOption.waits);
    if (job.changes() == null || job.changes().skipped() == 0) {
      return code;
    }
    RestoreComparison left =
        admin.call(plan.apply(run.time == null ? null : job.reachedAt())).comparison();
    if (left != null && left.changes() != null) {
      shell
          .err()
          .println("These keys still differ from the backup.\n" + RestoreChangesText.preview(left));
    }
    return ExitCode.CONFLICT;
  }

  @Command(
      name = "cluster",
      header = "Restore a backup of a whole cluster into this new one.",
      description = {
        "This cluster must have no tenants but default, and no keys. It gets the latest state of the",
        "archive, with the tenants, users, roles and API keys, so sign in as an operator of the old",
        "cluster afterwards. Sessions and locks are not restored. It takes over, so the old cluster",
        "rejects all writes if it returns. If that one still runs, the restore fails."
      },
      footer = "  quorate restore cluster system-20261231-3f9a1c-12")
  int cluster(
      @Mixin ResultOptions options,
      @Mixin Confirmation confirmation,
      @Parameters(paramLabel = "BACKUP", description = BackupCommand.ID) String backup,
      @Option(
              names = "--at",
              paramLabel = "TIME",
              description =
                  "The state to restore: latest (default), "
                      + TimeArgument.FORMS
                      + ", or backup, which loses the later writes and revocations.")
          @Nullable String time,
      @Option(
              names = "--take-over",
              negatable = true,
              description =
                  "Stop the old cluster's writes even if it runs, or make a copy and leave it alone.")
          @Nullable Boolean takesOver,
      @Option(
              names = "--replaces",
              paramLabel = "CLUSTER",
              description = "The id of a further cluster to stop.")
          @Nullable String replaces,
      @Mixin WaitOption waitOption,
      @Mixin DryRun dryRun,
      @Mixin PriorityOption priority) {
    String at =
        time == null || time.equals(RestoreCluster.AT_BACKUP)
            ? time
            : new TimeArgument.OrLatest().convert(time).forRequest();
    if (dryRun.isRequested()) {
      return preview(
          options,
          "new_cluster",
          backup,
          found -> new PlanRestore(backup, null, null, null, at, null));
    }
    Admin admin = options.admin();
    boolean stopsOld = !Boolean.FALSE.equals(takesOver);
    confirmation.ask(
        shell,
        "This replaces the users of this cluster by those of the same name in the backup."
            + (stopsOld
                ? " An old cluster with the same backup store then rejects all writes."
                : ""),
        backup);
    JobInfo begun = admin.call(new RestoreCluster(backup, at, priority.name, takesOver, replaces));
    return new JobWait(shell, admin).report(options, table(), begun, waitOption.waits);
  }
}
