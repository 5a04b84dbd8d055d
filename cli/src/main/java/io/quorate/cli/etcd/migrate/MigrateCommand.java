package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.SelectorOptions;
import io.quorate.cli.Shell;
import io.quorate.cli.Signals;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.etcd.migrate.Migration.Report;
import io.quorate.cli.etcd.migrate.MigrationState.Phase;
import io.quorate.cli.output.Units;
import io.quorate.client.QuorateClient;
import io.quorate.etcd.v3.RangeResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate etcd migrate}: moves a running etcd into the caller's tenant. */
@Command(
    name = "migrate",
    header = "Copy a running etcd into an empty tenant, follow it, and switch over.",
    description = {
      "It copies the keys, compares both sides, and follows the changes until it is stopped. Only",
      "--switch changes etcd: it stops etcd's writes, copies the last ones, and transfers the",
      "leases. After an interruption, the same command continues. Sign in as the tenant's owner."
    },
    footer = {
      "  quorate etcd migrate --endpoints https://10.0.0.5:2379",
      "  quorate etcd migrate --endpoints https://10.0.0.5:2379 --switch --on-switch ./repoint",
      "  quorate etcd migrate --endpoints https://10.0.0.5:2379 --prefix /plane-1/ --user root",
      "  quorate etcd migrate --endpoints https://10.0.0.5:2379 --unfence"
    })
public final class MigrateCommand extends ResultCommand {
  private static final long STOP_SECONDS = 20;

  /** The values of {@code --fence}. */
  enum FenceKind {
    ALARM,
    ROLES
  }

  @Mixin SourceOptions sourceOptions = new SourceOptions();

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Migrate only these keys.")
  @Nullable String givenPrefix;

  private String prefix = "";

  @Option(
      names = "--state",
      paramLabel = "FILE",
      description = "The file that records the progress (default: etcd-migration.json).")
  Path state = Path.of("etcd-migration.json");

  @Option(names = "--once", description = "Exit after the comparison, instead of following.")
  boolean once;

  @Option(names = "--switch", description = "After the comparison, fence etcd and hand over.")
  boolean switches;

  @Option(
      names = "--on-switch",
      paramLabel = "COMMAND",
      description = "A shell command that points the clients at the tenant as soon as it is ready.")
  @Nullable String onSwitch;

  @Option(
      names = "--fence",
      paramLabel = "KIND",
      description =
          "How to stop etcd's writes: alarm for all keys, or roles (the default with --prefix).")
  @Nullable FenceKind fenceKind;

  @Option(
      names = "--full-ttl",
      description = "Give each lease its whole TTL at the switch, instead of its remaining time.")
  boolean fullTtl;

  @Option(names = "--repair", description = "Overwrite or delete the tenant's keys that differ.")
  boolean repairs;

  @Option(
      names = "--unfence",
      description = "Only let etcd accept writes again. This does not need the tenant.")
  boolean unfences;

  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin DryRun dryRun = new DryRun();

  @Override
  public Integer call() throws IOException {
    SelectorOptions.checkPrefix(givenPrefix, "omit it");
    prefix = Objects.requireNonNullElse(givenPrefix, "");
    UsageChecks.check(
        Stream.of(once, switches, unfences).filter(given -> given).count() <= 1,
        "give only one of --once, --switch and --unfence");
    UsageChecks.check(switches || onSwitch == null, "--on-switch needs --switch");
    CountDownLatch ended = new CountDownLatch(1);
    Thread worker = Thread.currentThread();
    Thread onSignal = new Thread(() -> stop(worker, ended), "migrate-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try (Source source = sourceOptions.open(shell);
        MigrationFile file = new MigrationFile(state)) {
      Optional<MigrationState> saved = file.load();
      saved.ifPresent(
          found -> MigrationChecks.requireSameSource(found.parties(), source, prefix, state));
      if (unfences) {
        unfence(source, file, saved);
      } else {
        print(migrate(source, file, saved), MigrateCommand::text);
      }
      return ExitCode.OK;
    } catch (SourceException e) {
      throw e.toCliException();
    } finally {
      ended.countDown();
      Signals.release(onSignal);
    }
  }

  /** Gives the command the time to lift its fence. */
  private void stop(Thread worker, CountDownLatch ended) {
    worker.interrupt();
    try {
      var _ = ended.await(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    shell.say("interrupted; run the command again to continue");
  }

  private Report migrate(Source source, MigrationFile file, Optional<MigrationState> saved) {
    if (saved.filter(found -> found.phase() == Phase.SWITCHING).isPresent()) {
      shell.say("a switch is unfinished; if this command fails, lift etcd's fence with --unfence");
    }
    QuorateClient client = client();
    saved.ifPresent(found -> MigrationChecks.requireSameTenant(found.parties(), client, state));
    boolean hasSwitched = saved.filter(MigrationState::hasSwitched).isPresent();
    if (saved.map(MigrationState::fence).isEmpty()) {
      check(source, client, saved.isEmpty());
    } else if (dryRun.isRequested()) {
      throw new DryRun.End("This would finish or undo the switch that " + state + " records.");
    }
    if (switches && !hasSwitched) {
      confirmation.ask(
          shell, "etcd will reject writes, and its clients must then use the tenant.", "switch");
    }
    MigrationState start = saved.orElseGet(() -> MigrationChecks.begin(source, client, prefix));
    file.saveDurably(start);
    Runnable repoint = onSwitch == null ? null : this::repoint;
    try (Migration migration =
        new Migration(source, client, file, start, new MigrationProgress(shell))) {
      if (hasSwitched) {
        return migration.confirm(repoint);
      }
      migration.resume(repairs);
      if (switches) {
        return migration.switchOver(() -> plan(source, start.parties().id()), fullTtl, repoint);
      }
      return once ? migration.once() : migration.follow();
    }
  }

  /** Finds what would stop the switch, before anything is changed. It ends a dry run. */
  private void check(Source source, QuorateClient client, boolean isNew) {
    MigrationChecks.requireServed(client);
    AlarmFence.requireNone(source);
    if (isNew) {
      MigrationChecks.requireEmpty(client);
    }
    Fence fence = plan(source, "plan");
    if (dryRun.isRequested()) {
      throw new DryRun.End(
          "This would copy %s. The switch would fence etcd by %s."
              .formatted(Units.count(checkKeys(source), "key"), fence.describe()));
    }
  }

  private long checkKeys(Source source) {
    SourcePages pages = new SourcePages(source, Prefix.of(prefix));
    ByteString cursor = ByteString.EMPTY;
    long keys = 0;
    long leasedBytes = 0;
    try {
      do {
        RangeResponse page = pages.read(cursor, 0);
        page.getKvsList().forEach(Mirror::requireFit);
        keys += page.getKvsCount();
        leasedBytes +=
            page.getKvsList().stream()
                .filter(row -> row.getLease() != 0)
                .mapToLong(row -> LeaseIndex.size(row.getKey()))
                .sum();
        cursor = SourcePages.next(page);
      } while (!cursor.isEmpty());
    } catch (Mirror.UnfitKey e) {
      throw new CliException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    }
    LeaseIndex.requireFit(leasedBytes);
    return keys;
  }

  private Fence plan(Source source, String migrationId) {
    return fenceKind == FenceKind.ROLES || (fenceKind == null && !prefix.isEmpty())
        ? RoleFence.plan(source, Prefix.of(prefix), migrationId)
        : AlarmFence.of(migrationId);
  }

  private void repoint() {
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", onSwitch).redirectErrorStream(true);
    Shell.restoreLocale(builder.environment());
    String failure;
    try {
      Process process = builder.start();
      process.getOutputStream().close();
      // A daemon that the command starts can keep the pipe open, so nothing waits for its end.
      Thread output =
          new Thread(() -> process.inputReader().lines().forEach(shell::say), "on-switch-output");
      output.setDaemon(true);
      output.start();
      if (process.waitFor() == 0) {
        return;
      }
      output.join(1_000);
      failure = "exit code " + process.exitValue();
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      throw SourceCall.interrupted(e);
    }
    throw CliException.error(
        "--on-switch has failed (%s). The tenant is ready and etcd stays fenced: point the clients at the tenant, run this command again, or go back with --unfence"
            .formatted(failure));
  }

  private void unfence(Source source, MigrationFile file, Optional<MigrationState> saved)
      throws IOException {
    MigrationState found =
        saved.orElseThrow(
            () -> CliException.notFound(state + " does not exist; name the file with --state"));
    Fence fence = found.fence();
    if (fence == null) {
      shell.say("this migration has not fenced etcd");
      return;
    }
    if (found.hasSwitched()) {
      dryRun.confirm(
          shell,
          confirmation,
          "etcd lacks all writes that the tenant has taken since the switch.",
          "unfence");
    } else if (dryRun.isRequested()) {
      throw new DryRun.End("This would lift the fence of an unfinished switch.");
    }
    fence.lift(source);
    if (found.hasSwitched()) {
      // Both sides can have writes of their own now, so no command may continue from this file.
      file.delete();
    } else {
      file.saveDurably(found.in(Phase.STARTING, null));
    }
    shell.say("lifted the fence; etcd accepts writes");
  }

  private static String text(Report report) {
    if (!report.switched()) {
      return "the tenant equals etcd at revision %s: %s, %s"
          .formatted(
              report.revision(), Units.count(report.keys(), "key"), Units.bytes(report.bytes()));
    }
    return "switched at revision %s of etcd".formatted(report.revision())
        + (report.pauseMs() == 0
            ? ", which is still fenced"
            : " with %s; writes were paused for %s ms"
                .formatted(Units.count(report.leases(), "lease"), report.pauseMs()));
  }
}
