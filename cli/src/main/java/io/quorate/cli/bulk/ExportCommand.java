package io.quorate.cli.bulk;

import io.quorate.cli.ExitCode;
import io.quorate.cli.SelectorOptions;
import io.quorate.cli.Shell;
import io.quorate.cli.Signals;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ConnectionOptions;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.client.ScanRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv export}: writes records in key order. */
@Command(
    name = "export",
    header = "Write records as NDJSON, in key order.",
    description = {
      "Each line is {\"key\":\"…\",\"value\":\"…\"}; bytes that are not UTF-8 are",
      "{\"base64\":\"…\"}. All keys are from one instant. The same data always gives",
      "identical output.",
      "",
      "A key with a TTL also has \"expires_in_ms\", its remaining TTL, and \"expires_at\".",
      "A key with a lease has its id as \"lease\". Locks and elections are skipped.",
      "",
      "With -o the records go to FILE.partial, which is renamed to FILE when it is complete.",
      "The same command resumes after an interruption, unless its revisions have been",
      "compacted. Without -o, a failed export ends with a line that `kv import` rejects."
    },
    footer = {
      "  quorate kv export -o all.ndjson",
      "  quorate kv export --prefix users/ | gzip > users.ndjson.gz"
    })
public final class ExportCommand extends GatewayCommand {
  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only keys with this prefix.")
  @Nullable String prefix;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The file to write (default: standard output).")
  @Nullable String output;

  @Option(
      names = "--state",
      paramLabel = "FILE",
      description = "Save progress in this file (default: FILE.export-state).")
  @Nullable Path state;

  @Mixin ConsistencyOption consistency = new ConsistencyOption();

  @Option(names = "--restart", description = "Start from the beginning; ignore saved progress.")
  boolean restart;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path file = file();
    UsageChecks.check(
        file != null || state == null, "--state is for an export into a file: give -o");
    if (file == null) {
      FailureMark.guard(shell, this::toStream);
      return ExitCode.OK;
    }
    ScanRequest request = request();
    var target = connection.open(shell, ConnectionOptions.Audience.DATA);
    Exporter exporter =
        new Exporter(target.client().kv(), request, new Progress(shell, "exported", 0));
    Path stateFile =
        state == null ? file.resolveSibling(file.getFileName() + ".export-state") : state;
    StateFile<ExportState> kept =
        new StateFile<>(
            stateFile,
            ExportState.class,
            target.label()
                + (consistency.isSnapshot() ? "#snapshot " : " ")
                + (prefix == null ? "" : prefix),
            target.client().auth().dataId().orElse(null));
    Thread onSignal =
        new Thread(
            () -> shell.say("\ninterrupted; the same command resumes (state: " + stateFile + ")"),
            "export-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      exporter.toFile(file, kept, restart);
    } finally {
      Signals.release(onSignal);
    }
    shell.say(exporter.summary(" into " + file));
    return ExitCode.OK;
  }

  private ScanRequest request() {
    SelectorOptions.checkPrefix(prefix, "omit it");
    ScanRequest keys =
        prefix == null
            ? ScanRequest.all()
            : ScanRequest.prefix(prefix.getBytes(StandardCharsets.UTF_8));
    return keys.withSnapshot(consistency.isSnapshot());
  }

  private void toStream() throws IOException {
    ScanRequest request = request();
    var target = connection.open(shell, ConnectionOptions.Audience.DATA);
    Exporter exporter =
        new Exporter(target.client().kv(), request, new Progress(shell, "exported", 0));
    exporter.toStream(shell.data());
    if (exporter.skipped() > 0) {
      shell.say(exporter.summary(""));
    }
  }

  /** Null for standard output. The option is text, because a path drops its trailing slash. */
  private @Nullable Path file() {
    if (output == null || output.equals("-")) {
      return null;
    }
    UsageChecks.check(
        !output.endsWith("/") && !Files.isDirectory(Path.of(output)),
        "-o names a directory, but an export is one file; for a file for each key, run: quorate kv pull %s --prefix %s"
            .formatted(Shell.quoted(output), prefix == null ? "PREFIX" : Shell.quoted(prefix)));
    return Path.of(output);
  }
}
