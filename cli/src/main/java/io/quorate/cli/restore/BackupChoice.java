package io.quorate.cli.restore;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.backup.BackupCommand;
import io.quorate.cli.context.ResultOptions;
import io.quorate.client.admin.BackupRequests.GetRestoreRange;
import io.quorate.client.admin.RestoreRange;
import io.quorate.proto.error.QuorateException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select the backup of a restore: its id, or a tenant and a time. */
final class BackupChoice {
  @Parameters(
      paramLabel = "BACKUP",
      arity = "0..1",
      description = BackupCommand.ID + " With --at, the default is the last one before that time.")
  @Nullable String named;

  @Option(
      names = "--source",
      paramLabel = "TENANT",
      description = "The tenant to restore from a cluster backup, or whose backup --at chooses.")
  @Nullable String source;

  /**
   * A backup, and the tenant to take from it if that is known.
   *
   * @param at the time for which the cluster has chosen it; null if the user has named it
   */
  record Chosen(String id, @Nullable String source, @Nullable String at) {
    /** The time to restore. An age that was resolved for the choice is not resolved again. */
    @Nullable String timeOr(RestoreCommand.TimeOption given) {
      return at == null ? given.at() : at;
    }
  }

  /** Lets the cluster choose the backup unless one is named. */
  Chosen choose(Shell shell, ResultOptions options, @Nullable String tenant, @Nullable String at) {
    if (named != null) {
      if (named.endsWith(".qbackup") || named.contains("/")) {
        throw QuorateException.invalid(
            "invalid backup id: %s names a file; send it with quorate backup upload, and restore the id that this prints"
                .formatted(named));
      }
      return new Chosen(named, tenant, null);
    }
    UsageChecks.check(at != null, "name a BACKUP, or give a time with --at");
    RestoreRange range = options.admin().call(new GetRestoreRange(tenant, at));
    String backup = Objects.requireNonNull(range.backupId());
    if (!range.archive()) {
      throw CliException.conflict(
          "can't restore to a time, because the archive of changes is off (backup.archive_interval_ms); the last backup before that time is %s, which you can restore without --at"
              .formatted(backup));
    }
    if (range.warning() != null) {
      shell.say("warning: " + range.warning());
    }
    shell.say(
        "Using backup "
            + backup
            + (range.warning() == null ? ", the last one before " : ", the last usable one before ")
            + (Objects.equals(at, "latest") ? "now" : range.at()));
    return new Chosen(backup, range.tenant(), range.at());
  }
}
