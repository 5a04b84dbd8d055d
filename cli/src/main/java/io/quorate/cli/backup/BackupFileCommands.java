package io.quorate.cli.backup;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.WholeFile;
import io.quorate.cli.bulk.FailureMark;
import io.quorate.cli.bulk.SortedSnapshot;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.StoredBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that turn a backup into a local file, or such a file into a backup. */
final class BackupFileCommands {
  /** A download waits for the store before each piece. */
  private static final int TRANSFER_SECONDS = 90;

  private BackupFileCommands() {}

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
  static final class Download extends GatewayCommand {

    @Parameters(paramLabel = "BACKUP", description = BackupCommand.ID)
    String backup;

    @Parameters(paramLabel = "FILE", description = "The file to write; - is standard output.")
    Path file;

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        description = "Encrypt with this key, made by `openssl rand -base64 32`.")
    @Nullable Path keyFile;

    @Override
    public Integer call() throws IOException {
      timeoutAtLeast(TRANSFER_SECONDS);
      new BackupTransfer(shell, admin(), keyFile).download(backup, file);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "upload",
      header = "Upload a downloaded file, or a snapshot of etcd, as a new backup.",
      description = {
        "The cluster checks all of the file before it lists the backup, which gets a new id. With",
        "-o json, the result has that id. Only admins can upload the backup of a cluster or group.",
        "",
        "A file of `etcdctl snapshot save` becomes a backup of your tenant, which you must own.",
        "`quorate restore in-place` then replaces the tenant's keys and leases by it."
      },
      footer = {
        "  quorate backup upload acme.qbackup",
        "  quorate backup upload etcd.db",
        "  quorate backup upload acme.qbackup --key-file transport.key"
      })
  static final class Upload extends ResultCommand {

    @Parameters(paramLabel = "FILE", description = "The file to read; - is standard input.")
    Path file;

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        description = "The key that the file was downloaded with, unless this cluster has it.")
    @Nullable Path keyFile;

    @Override
    public Integer call() throws IOException {
      UsageChecks.check(
          keyFile == null || !Shell.isStream(keyFile) || !Shell.isStream(file),
          "standard input can't have both the key and the file");
      Admin sender = SortedSnapshot.isOne(file) ? client().admin() : admin();
      BackupInfo backup = new BackupTransfer(shell, sender, keyFile).upload(file);
      BackupTables.print(this, backup.backupId(), BackupTables.manifests(), backup);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "extract",
      header = "Write the keys of a tenant from a backup to a file, without a cluster.",
      description = {
        "The archive's later changes are not included. `quorate kv import` takes the file. Locks and",
        "expired keys are left out.",
        "",
        "With --format etcd, the file is a snapshot for `etcdutl snapshot restore`. In it,",
        "each lease gets its whole TTL. $TMPDIR needs space for a copy of the keys."
      },
      footer = {
        "  quorate backup extract acme-20261231-3f9a1c-12 keys.ndjson --directory /backups",
        "  quorate backup extract k8s-20261231-3f9a1c-14 etcd.db --format etcd --directory /backups",
        "  quorate backup extract system-20261231-3f9a1c-13 - --tenant acme --config n1.yaml"
      })
  static final class Extract extends ShellCommand implements Callable<Integer> {
    @Mixin StoreOptions store = new StoreOptions();

    @Parameters(paramLabel = "BACKUP", description = BackupCommand.ID)
    String backup;

    @Parameters(paramLabel = "FILE", description = "The file to write; - is standard output.")
    Path file;

    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "The tenant to extract, if the backup has several.")
    @Nullable String tenant;

    @Option(
        names = "--format",
        paramLabel = "FORMAT",
        defaultValue = "ndjson",
        description = "ndjson or etcd (default: ${DEFAULT-VALUE}).")
    String format;

    @Override
    public Integer call() throws IOException, InterruptedException {
      if (Shell.isStream(file) && format.equals("ndjson")) {
        FailureMark.guard(shell, this::extract);
      } else {
        extract();
      }
      return ExitCode.OK;
    }

    private void extract() throws IOException {
      boolean isEtcd = format.equals("etcd");
      UsageChecks.check(isEtcd || format.equals("ndjson"), "--format must be ndjson or etcd");
      StoredBackups stored =
          store
              .open()
              .orElseThrow(
                  () -> CliException.usage("name the backup store, by --directory or --config"));
      if (tenant != null) {
        BackupCommand.requireOf(stored.read(backup), "--tenant", tenant);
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
  }
}
