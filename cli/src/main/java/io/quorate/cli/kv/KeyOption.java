package io.quorate.cli.kv;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import picocli.CommandLine.Option;

/** The encoding of keys on the command line: UTF-8 or hexadecimal. */
class KeyOption {
  @Option(
      names = "--hex-key",
      description = "Keys, prefixes and bounds are given as hexadecimal digits.")
  boolean hex;

  byte[] bytes(String text) {
    if (!hex) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    try {
      return HexFormat.of().parseHex(text);
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.USAGE, "\"" + text + "\" is not hexadecimal", e);
    }
  }

  /** An option with a key as its value, as it is typed in a POSIX shell. */
  String option(String name, String text) {
    return (hex ? "--hex-key " : "")
        + name
        + (text.startsWith("-") ? "=" : " ")
        + Shell.quoted(text);
  }
}
