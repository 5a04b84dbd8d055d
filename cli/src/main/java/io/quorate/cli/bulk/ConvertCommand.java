package io.quorate.cli.bulk;

import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate kv convert}: converts an etcd or Consul export to the import format. */
@Command(
    name = "convert",
    header = "Convert an export of etcd or Consul to NDJSON records.",
    description = {
      "FILE is one of these, also compressed with gzip:",
      "  a snapshot of etcd: etcdctl snapshot save FILE",
      "  keys of etcd:       etcdctl get --prefix \"\" -w json > FILE",
      "  keys of Consul:     consul kv export > FILE",
      "",
      "`kv import FILE` reads these files itself; convert one to inspect or change its records.",
      "Keys with a lease get a \"lease\" field, and the import skips them. Nothing is sent to a",
      "cluster. The whole file is checked first. If the conversion fails, its output is a line",
      "that `kv import` rejects."
    },
    footer = {
      "  quorate kv convert snapshot.db > records.ndjson",
      "  quorate kv convert consul.json | quorate kv import -"
    })
public final class ConvertCommand extends ShellCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The export, or - for standard input.")
  String file = "";

  @Mixin ConversionOptions options = new ConversionOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    FailureMark.guard(shell, this::convert);
    return ExitCode.OK;
  }

  private void convert() throws IOException, InterruptedException {
    try (BulkInput input = BulkInput.open(file, shell)) {
      Conversion.Records records = Conversion.of(input, options, false, null, shell);
      records.lines().transferTo(shell.data());
      if (shell.out().checkError()) {
        throw new IOException("the output can't be written, so it is incomplete");
      }
      if (records.leased() > 0) {
        shell.say(
            String.format(
                Locale.ROOT,
                "warning: %,d keys have a lease; `kv import` skips them",
                records.leased()));
      }
    }
  }
}
