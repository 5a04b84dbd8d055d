package io.quorate.cli.dev;

import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.output.OutputOptions;
import io.quorate.model.secret.Passwords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate hash-password}: hashes the initial admin password, so that nodes never see it. */
@Command(
    name = "hash-password",
    header = "Hash the initial admin password of a new cluster.",
    description = {
      "Prints the Argon2id hash of a password. The file of bootstrap.admin_password_hash_file has",
      "two such lines: first for the user \"admin\" of the tenant \"system\", who manages the",
      "cluster, and then for that of the tenant \"default\". Use different passwords."
    },
    footer = {
      "  quorate hash-password --password-file admin.password > admin.hash",
      "  quorate hash-password --password-file default.password >> admin.hash"
    })
public final class HashPasswordCommand extends ShellCommand implements Callable<Integer> {
  @Option(
      names = "--password-file",
      required = true,
      paramLabel = "FILE",
      description = "Read the password from a file.")
  Path passwordFile;

  @Mixin OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws IOException {
    String hash = Passwords.hash(shell.readSecret(passwordFile));
    output.print(shell, Map.of("hash", hash), result -> hash);
    return ExitCode.OK;
  }
}
