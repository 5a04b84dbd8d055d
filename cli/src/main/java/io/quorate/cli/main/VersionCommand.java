package io.quorate.cli.main;

import io.quorate.cli.BuildVersion;
import io.quorate.cli.ShellCommand;
import picocli.CommandLine.Command;

/** {@code quorate version}. */
@Command(name = "version", header = "Print the version.", footer = "  quorate version")
final class VersionCommand extends ShellCommand implements Runnable {
  @Override
  public void run() {
    shell.out().println(text());
  }

  static String text() {
    return "quorate " + BuildVersion.current() + " (Java " + Runtime.version() + ")";
  }
}
