package io.quorate.cli.follow;

import io.quorate.cli.CliException;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.delivery.StageOptions;
import io.quorate.cli.delivery.StagedInstance;
import io.quorate.cli.prefix.FollowOptions;
import io.quorate.cli.prefix.FollowedPrefix;
import io.quorate.cli.process.GracefulExit;
import io.quorate.cli.process.OwnProcess;
import io.quorate.cli.process.ProgramOptions;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
      "Without --watch, this process becomes the command. With it, the command is restarted when",
      "its variables change. It gets all signals, and its exit code is passed on. At a restart or",
      "the end, all processes that it started are ended, except daemons with a session of their",
      "own (setsid)."
    },
    footer = {
      "  quorate run --prefix shop/ -- ./server",
      "  quorate run --prefix shop/ --watch --stop-timeout 30s -- ./server",
      "  quorate run --prefix shop/ --watch --staged http://localhost:8000/ -- ./server",
      "  quorate run --prefix shop/ --env-prefix SHOP_ -- env"
    })
public final class RunCommand extends GatewayCommand {
  @Mixin FollowOptions follow = new FollowOptions();
  @Mixin VariableMapping mapping = new VariableMapping();

  @Mixin ProgramOptions options = new ProgramOptions();
  @Mixin StageOptions stages = new StageOptions();

  @Parameters(
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command to run, with its arguments.")
  List<String> command = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    mapping.checkOptions();
    follow.check();
    stages.check(follow);
    OwnProcess.warnIfLimited(shell);
    return GracefulExit.run(options.grace, this::run);
  }

  private int run() throws IOException, InterruptedException {
    RestartedProgram program = new RestartedProgram(shell, command, mapping, options);
    try {
      if (stages.isStaged()) {
        return StagedInstance.run(follow, stages, this::client, program, shell::say);
      }
      return follow.watch ? restartAtChanges(program) : runOnce(program);
    } finally {
      program.abandon();
    }
  }

  private int runOnce(RestartedProgram program) throws IOException, InterruptedException {
    Map<String, String> variables;
    try (FollowedPrefix states = new FollowedPrefix(follow, this::client, shell::say)) {
      variables = program.variablesOf(states.latest());
    }
    OwnProcess.become(command, variables);
    program.use(variables);
    return program.await(ChronoUnit.FOREVER.getDuration()).orElseThrow();
  }

  private int restartAtChanges(RestartedProgram program) throws IOException, InterruptedException {
    try (FollowedPrefix states = new FollowedPrefix(follow, this::client, shell::say)) {
      Map<String, String> variables = program.variablesOf(states.latest());
      program.use(variables);
      while (true) {
        if (states.awaitChange()) {
          try {
            variables = program.variablesOf(states.latest());
          } catch (CliException e) {
            shell.say("warning: the command keeps its variables: " + e.getMessage());
          }
        }
        OptionalInt exit = program.exitCode();
        if (exit.isPresent()) {
          return exit.getAsInt();
        } else if (!variables.equals(program.checkVariables())) {
          program.use(variables);
        }
      }
    }
  }
}
