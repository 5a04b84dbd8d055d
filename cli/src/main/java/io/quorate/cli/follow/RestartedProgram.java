package io.quorate.cli.follow;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.delivery.DeliveryTarget;
import io.quorate.cli.prefix.StateSource;
import io.quorate.cli.process.ProgramOptions;
import io.quorate.cli.process.SupervisedProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The program of {@code run}, which is restarted when its variables change. For one thread. */
final class RestartedProgram implements DeliveryTarget {
  private final Shell shell;
  private final List<String> command;
  private final VariableMapping mapping;
  private final ProgramOptions options;
  private Map<String, String> variables = Map.of();
  private @Nullable SupervisedProgram program;
  private boolean wasStopped;

  /** Of a program that could not start, or was asked to stop while it was being ended. */
  private OptionalInt finalExit = OptionalInt.empty();

  RestartedProgram(
      Shell shell, List<String> command, VariableMapping mapping, ProgramOptions options) {
    this.shell = shell;
    this.command = command;
    this.mapping = mapping;
    this.options = options;
  }

  Map<String, String> variablesOf(Map<String, byte[]> values) {
    return mapping.variables(values, shell.env().keySet(), shell::say);
  }

  @Override
  public void checkFirstState(StateSource states) {
    var _ = variablesOf(states.latest());
  }

  @Override
  public void apply(Map<String, byte[]> values) throws IOException, InterruptedException {
    // The caller must not check the old program as if it had the new values.
    while (isStopping() && exitCode().isEmpty()) {
      var _ = await(Duration.ofMillis(100));
    }
    use(variablesOf(values));
  }

  void use(Map<String, String> next) throws IOException, InterruptedException {
    if (isStopping() || (program != null && next.equals(variables) && exitCode().isEmpty())) {
      return;
    } else if (program != null) {
      shell.say("the variables have changed, restarting the command");
      abandon();
    }
    if (!wasStopped) {
      start(next);
    }
  }

  private void start(Map<String, String> next) throws IOException {
    variables = next;
    try {
      program = new SupervisedProgram(command, next, options);
      finalExit = OptionalInt.empty();
    } catch (IOException | CliException e) {
      finalExit =
          OptionalInt.of(e instanceof CliException typed ? typed.exitCode() : ExitCode.ERROR);
      throw e;
    }
  }

  @Override
  public void abandon() throws InterruptedException {
    SupervisedProgram ending = program;
    program = null;
    if (ending != null) {
      int code = ending.end(() -> false);
      if (ending.wasAskedToStop()) {
        wasStopped = true;
        finalExit = OptionalInt.of(code);
      }
    }
  }

  @Override
  public Map<String, byte[]> leftValues() {
    return Map.of();
  }

  @Override
  public Map<String, String> checkVariables() {
    return variables;
  }

  @Override
  public OptionalInt exitCode() throws InterruptedException {
    return await(Duration.ZERO);
  }

  OptionalInt await(Duration time) throws InterruptedException {
    return program == null ? finalExit : program.await(time);
  }

  @Override
  public boolean isStopping() {
    return wasStopped || (program != null && program.wasAskedToStop());
  }
}
