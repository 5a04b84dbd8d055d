package io.quorate.cli.backup;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.WholeFile;
import io.quorate.cli.bulk.ScratchFiles;
import io.quorate.cli.bulk.SortedSnapshot;
import io.quorate.cli.output.StatusLine;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.BackupTransfers;
import io.quorate.client.admin.BackupInfo;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One download or upload of a backup file, with a progress line on a terminal. */
public final class BackupTransfer {
  private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Shell shell;
  private final BackupTransfers transfers;
  private final @Nullable String key;
  private final StatusLine line;
  private final long begunNanos = System.nanoTime();
  private long shownNanos = begunNanos - EVERY_NANOS;

  public BackupTransfer(Shell shell, Admin admin, @Nullable Path keyFile) throws IOException {
    this.shell = shell;
    this.transfers = admin.backupTransfers();
    this.key = keyFile == null ? null : keys(shell, keyFile);
    this.line = new StatusLine(shell);
  }

  private static String keys(Shell shell, Path keyFile) throws IOException {
    String keys =
        shell
            .readText(keyFile)
            .lines()
            .map(String::strip)
            .filter(one -> !one.isEmpty())
            .collect(Collectors.joining(","));
    if (!keys.matches("[A-Za-z0-9+/=,]+")) {
      throw CliException.usage(
          keyFile + " has no key in base64; create one with: openssl rand -base64 32");
    }
    return keys;
  }

  void download(String backup, Path file) throws IOException {
    WholeFile.write(
        shell,
        file,
        out -> {
          try {
            transfers.download(backup, key, out, (done, total) -> show("downloaded", done, total));
          } catch (QuorateException e) {
            throw withExitCode(e);
          } finally {
            line.clear();
          }
          if (Shell.isStream(file) && shell.out().checkError()) {
            throw new IOException("standard output can't be written");
          }
        });
  }

  public BackupInfo upload(Path file) throws IOException {
    try (ScratchFiles scratch = new ScratchFiles(shell);
        InputStream in = open(file, scratch)) {
      return transfers.upload(
          in,
          key,
          (done, total) -> {
            if (done < total) {
              show("uploaded", done, total);
            } else {
              line.show("uploaded %s, the cluster checks it".formatted(Units.bytes(total)));
            }
          });
    } catch (QuorateException e) {
      throw withExitCode(e);
    } finally {
      line.clear();
    }
  }

  private InputStream open(Path file, ScratchFiles scratch) throws IOException {
    if (Shell.isStream(file)) {
      return shell.in();
    }
    return SortedSnapshot.isOne(file)
        ? SortedSnapshot.convert(file, scratch)
        : Files.newInputStream(file);
  }

  /** Damage has the exit code that it has from a test and from the status. */
  static RuntimeException withExitCode(QuorateException failure) {
    return failure.code() == ErrorCode.BACKUP_DAMAGED
        ? new CliException(
            ExitCode.CONFLICT, failure.code().code() + ": " + failure.detail(), failure)
        : failure;
  }

  private void show(String verb, long done, long total) {
    long nowNanos = System.nanoTime();
    if (nowNanos - shownNanos >= EVERY_NANOS) {
      shownNanos = nowNanos;
      long ms = Math.max(1, TimeUnit.NANOSECONDS.toMillis(nowNanos - begunNanos));
      line.show(
          "%s %s of %s (%s%%), %s/s"
              .formatted(
                  verb,
                  Units.bytes(done),
                  Units.bytes(total),
                  100 * done / total,
                  Units.bytes(1_000 * done / ms)));
    }
  }
}
