package io.quorate.system.fault;

import picocli.CommandLine.Option;

/** The option that says how fast the load must run before a fault is injected. */
final class LoadRate {
  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Wait for this many operations a second before each fault (${DEFAULT-VALUE}).")
  int perSecond = 300;

  /** Call this before the first run: {@link StretchRun} reads the property once. */
  void apply() {
    System.setProperty("fault.rate", Integer.toString(perSecond));
  }
}
