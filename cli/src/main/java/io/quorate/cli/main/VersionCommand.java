package io.quorate.cli.main;

import io.quorate.cli.BuildVersion;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.output.OutputOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate version}. */
@Command(name = "version", header = "Print the version.", footer = "  quorate version")
final class VersionCommand extends ShellCommand implements Runnable {
  @Mixin OutputOptions output = new OutputOptions();

  record Versions(String version, String javaVersion) {}

  @Override
  public void run() {
    output.print(
        shell,
        new Versions(BuildVersion.current(), Runtime.version().toString()),
        versions -> text());
  }

  static String text() {
    return "quorate " + BuildVersion.current() + " (Java " + Runtime.version() + ")";
  }
}
