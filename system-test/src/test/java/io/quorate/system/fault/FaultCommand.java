package io.quorate.system.fault;

import io.quorate.system.harness.net.FaultTools;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** A subcommand of {@code system-test/fault}. */
public abstract class FaultCommand implements Callable<Integer> {
  @Option(names = "--seed", paramLabel = "N", description = "Repeat the choices of an earlier run.")
  protected long seed = System.nanoTime();

  /** Runs the test, and returns whether it passed. */
  protected abstract boolean passes() throws Exception;

  @Override
  public final Integer call() throws Exception {
    List<String> missing = FaultTools.missing();
    if (!missing.isEmpty()) {
      System.err.println("fault injection needs " + String.join(", ", missing));
      return 2;
    }
    return passes() ? 0 : 1;
  }
}
