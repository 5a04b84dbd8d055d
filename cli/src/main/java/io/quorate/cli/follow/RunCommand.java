package io.quorate.cli.follow;

import io.quorate.cli.CliException;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.process.GracefulExit;
import io.quorate.cli.process.ProcessTree;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate run}: runs a program with the keys of a prefix as environment variables. */
@Command(
    name = "run",
    header = "Run a command with the keys of a prefix as its environment.",
    description = {
      "The key db/max-size below the prefix becomes DB_MAX_SIZE, and its value stays as it is.",
      "Without --allow, no key replaces a variable of the caller, or sets a protected one such",
      "as PATH, LD_PRELOAD or JAVA_TOOL_OPTIONS.",
      "",
      "With --watch, the command is restarted when its variables change. When it exits by itself,",
      "its exit code is passed on. At a restart, a signal or the end, all processes that it",
      "started are ended, except daemons with a session of their own (setsid)."
    },
    footer = {
      "  quorate run --prefix shop/ -- ./server",
      "  quorate run --prefix shop/ --watch --stop-timeout 30s -- ./server",
      "  quorate run --prefix shop/ --env-prefix SHOP_ -- env"
    })
public final class RunCommand extends GatewayCommand {
  @Mixin FollowOptions follow = new FollowOptions();
  @Mixin VariableMapping mapping = new VariableMapping();

  @Option(
      names = "--stop-timeout",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "The time between SIGTERM and SIGKILL (default: 10s).")
  Duration grace = ProcessTree.GRACE;

  @Parameters(
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command to run, with its arguments.")
  List<String> command = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    mapping.checkOptions();
    return GracefulExit.run(grace, this::run);
  }

  private int run() throws IOException, InterruptedException {
    Map<String, String> variables;
    try (FollowedPrefix states = new FollowedPrefix(follow, this::client, shell::say)) {
      variables = variables(states);
      if (follow.watch) {
        return restartAtChanges(states, variables);
      }
    }
    ProcessTree tree = ProcessTree.start(command, variables);
    try {
      return tree.root().waitFor();
    } finally {
      tree.end(grace);
    }
  }

  private int restartAtChanges(StateSource states, Map<String, String> first)
      throws IOException, InterruptedException {
    Map<String, String> variables = first;
    while (true) {
      Map<String, String> running = variables;
      ProcessTree tree = ProcessTree.start(command, running);
      try {
        while (variables.equals(running)) {
          if (states.awaitChange()) {
            variables = latestOr(states, running);
          }
          if (!tree.root().isAlive()) {
            return tree.root().exitValue();
          }
        }
        shell.say("the variables have changed, restarting the command");
      } finally {
        tree.end(grace);
      }
    }
  }

  private Map<String, String> latestOr(StateSource states, Map<String, String> lastGood) {
    try {
      return variables(states);
    } catch (CliException e) {
      shell.say("warning: the command keeps its variables: " + e.getMessage());
      return lastGood;
    }
  }

  private Map<String, String> variables(StateSource states) {
    return mapping.variables(states.latest(), shell.env().keySet(), shell::say);
  }
}
