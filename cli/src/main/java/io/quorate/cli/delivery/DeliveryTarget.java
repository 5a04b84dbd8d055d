package io.quorate.cli.delivery;

import io.quorate.cli.prefix.StateSource;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalInt;

/** What an instance delivers states to: a program's variables, or a directory. For one thread. */
public interface DeliveryTarget {
  /** Throws if the command must fail instead of waiting for a better first state. */
  void checkFirstState(StateSource states);

  /** Makes the program use these values, unless it does already. Can also throw a CliException. */
  void apply(Map<String, byte[]> values) throws IOException, InterruptedException;

  /** Stops the program, if that is possible, because there is no good state to return to. */
  void abandon() throws InterruptedException;

  /** What an earlier process has left; empty if it has left nothing. */
  Map<String, byte[]> leftValues() throws IOException;

  /** The variables of a health check. */
  Map<String, String> checkVariables();

  /** Present once the program has exited. */
  OptionalInt exitCode() throws InterruptedException;

  /** Whether the program was asked to stop, so that it must not be started again. */
  boolean isStopping();
}
