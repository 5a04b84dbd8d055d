package io.quorate.cli.main;

import io.quorate.cli.CliException;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.FileErrors;
import io.quorate.cli.Shell;
import io.quorate.cli.TextOutput.Colour;
import io.quorate.cli.context.ConnectionOptions;
import io.quorate.client.ProblemDetails;
import io.quorate.proto.bytes.ControlCharacters;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.CertificateFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Maps the failures of commands to error messages and exit codes. */
record Errors(Shell shell) {
  /** Reports an invalid command line and returns the exit code. */
  int usage(ParameterException error, String[] args) {
    CommandLine command = error.getCommandLine();
    CommandSpec spec = command.getCommandSpec();
    if (String.valueOf(error.getMessage()).equals("Missing required subcommand")) {
      say(spec.qualifiedName() + " needs a command:");
      shell.err().print(CommandHeadings.list(command.getHelp()));
    } else if (!(error instanceof UnmatchedArgumentException unmatched)) {
      say(String.valueOf(error.getMessage()));
      Stream.of(args)
          .takeWhile(arg -> !arg.equals("--"))
          .filter(arg -> arg.length() > 1 && arg.startsWith("-"))
          .filter(arg -> spec.findOption(arg.split("=", 2)[0]) == null)
          .findFirst()
          .filter(arg -> error instanceof MissingParameterException)
          .ifPresent(arg -> shell.say("An argument that begins with - goes after --: -- " + arg));
    } else {
      String first = unmatched.getUnmatched().get(0);
      if (unmatched.getUnmatched().contains("--dry-run")) {
        say(spec.qualifiedName() + " has no --dry-run; nothing was done");
        return ExitCode.USAGE;
      }
      boolean isOption = first.startsWith("-");
      boolean isCommand = !isOption && !command.getSubcommands().isEmpty();
      say(
          (isOption ? "unknown option " : isCommand ? "unknown command " : "unexpected argument ")
              + first);
      if (isOption
          && spec.positionalParameters().stream()
              .anyMatch(word -> word.paramLabel().equals("COMMAND"))) {
        shell.say("A command that has options goes after --");
      }
      List<String> elsewhere = isCommand ? meant(command, first) : List.of();
      if (!elsewhere.isEmpty()) {
        shell.say("Did you mean: " + String.join(", or ", elsewhere) + "?");
        return ExitCode.USAGE;
      }
      if (UnmatchedArgumentException.printSuggestions(error, command.getErr())) {
        return ExitCode.USAGE;
      }
    }
    if (spec.qualifiedName().equals("quorate node")) {
      shell.say("This command runs a storage node. To list the nodes: quorate cluster nodes");
    }
    shell.say("See: " + spec.qualifiedName() + " --help");
    return ExitCode.USAGE;
  }

  /** The commands that a user may have meant by an unknown one. */
  private static List<String> meant(CommandLine command, String name) {
    CommandSpec spec = command.getCommandSpec();
    if (spec.name().equals("cluster") && name.equals("status")) {
      return List.of("quorate status", "quorate cluster health");
    }
    return spec.parent() == null ? named(command, name) : List.of();
  }

  /** Returns the qualified names of all subcommands with this name, at any depth. */
  private static List<String> named(CommandLine command, String name) {
    List<String> all = new ArrayList<>();
    command
        .getSubcommands()
        .forEach((subcommand, line) -> {
          if (subcommand.equals(name)) {
            all.add(line.getCommandSpec().qualifiedName());
          }
          all.addAll(named(line, name));
        });
    return all;
  }

  /** Reports an exception thrown by a command and returns the exit code. */
  int failed(Exception error, CommandLine command, ParseResult parsed) {
    // Flush buffered output, so that it precedes the error.
    shell.out().flush();
    if (error instanceof DryRun.End) {
      shell.err().println(String.valueOf(error.getMessage()));
      return ExitCode.OK;
    }
    if (error instanceof CliException failure) {
      sayLines(String.valueOf(failure.getMessage()));
      return failure.exitCode();
    }
    if (error instanceof ConfigException) {
      sayLines(String.valueOf(error.getMessage()));
      return ExitCode.ERROR;
    }
    if (error instanceof QuorateException refusal) {
      say(refusal.code().code() + ": " + refusal.detail());
      explain(refusal, command.getCommandSpec());
      return ExitCode.of(refusal.code());
    }
    if (error instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      say("interrupted");
      return ExitCode.INTERRUPTED;
    }
    // An I/O error may come from another thread, or be wrapped in other exceptions.
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof UncheckedIOException) {
        say(String.valueOf(cause.getMessage()));
        return ExitCode.ERROR;
      }
      if (cause instanceof IOException failure) {
        say(FileErrors.text(failure));
        return ExitCode.ERROR;
      }
    }
    say("this is a bug in quorate, please report it:");
    error.printStackTrace(shell.err());
    return ExitCode.ERROR;
  }

  private void explain(QuorateException refusal, CommandSpec command) {
    ErrorCode code = refusal.code();
    var details = ProblemDetails.of(refusal);
    switch (code) {
      case UNAUTHENTICATED ->
          shell.say(
              "Sign in with: "
                  + connection(command)
                      .flatMap(ConnectionOptions::loginCommand)
                      .orElse("quorate login URL --user NAME"));
      case PASSWORD_CHANGE_NEEDED ->
          shell.say("Choose a password with: quorate login URL --user NAME --new-password");
      case PERMISSION_DENIED -> connection(command).ifPresent(this::sayIdentity);
      case UNAVAILABLE, OUTCOME_UNKNOWN -> {
        Optional<CertificateFault> fault = CertificateFault.of(refusal);
        if (fault.isPresent()) {
          shell.say(remedy(fault.get()));
        } else if (refusal.getCause() instanceof IOException) {
          shell.say(
              "Is the cluster running, and is this its URL? With TLS it begins with https://");
        }
      }
      case PRECONDITION_FAILED ->
          details.ifPresent(problem -> problem.currentRevision().ifPresent(this::sayRevision));
      default -> {}
    }
    if (ExitCode.of(code) == ExitCode.ERROR) {
      details.flatMap(ProblemDetails::requestId).ifPresent(id -> shell.say("Request id: " + id));
    }
  }

  private static String remedy(CertificateFault fault) {
    return switch (fault) {
      case UNTRUSTED ->
          "Add --ca ca.pem or set QUORATE_CA, with the file of the certificate authority that issued it.";
      case WRONG_HOST ->
          "Use a host name that is in the certificate, or issue it again for this one.";
      case EXPIRED -> "Check this machine's clock, or have the gateway's certificate renewed.";
      case NOT_YET_VALID -> "Check this machine's clock.";
    };
  }

  private void sayIdentity(ConnectionOptions connection) {
    connection
        .identity()
        .ifPresent(
            identity -> shell.say("Signed in by " + identity + ". See: quorate context list"));
    connection
        .loginForKeys()
        .ifPresent(
            login -> shell.say("The tenant system has no keys. Sign in to another: " + login));
  }

  private void sayRevision(long revision) {
    shell.say(revision == 0 ? "The key is absent." : "Its revision is " + revision + ".");
  }

  /** The options with which a command has connected. */
  private static Optional<ConnectionOptions> connection(CommandSpec command) {
    return command.userObject() instanceof ConnectionOptions connection
        ? Optional.of(connection).filter(used -> used.identity().isPresent())
        : command.mixins().values().stream()
            .flatMap(mixin -> connection(mixin).stream())
            .findFirst();
  }

  private void say(String message) {
    sayLines(ControlCharacters.escape(message));
  }

  private void sayLines(String message) {
    String prefix = "error: ";
    boolean colour = shell.errIsTerminal() && shell.variable("NO_COLOR").isEmpty();
    shell.err().println((colour ? Colour.RED.of(prefix) : prefix) + message);
  }
}
