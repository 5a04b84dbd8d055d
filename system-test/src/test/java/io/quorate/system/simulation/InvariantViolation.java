package io.quorate.system.simulation;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Locale;

/** The failure of a run, with the invariant, the end of the trace, and the way to replay it. */
final class InvariantViolation extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final transient Invariant invariant;

  InvariantViolation(long seed, boolean hasTransactions, World.Breach breach, Trace trace) {
    super(message(seed, breach, trace) + (hasTransactions ? " -Dsim.transactions=true" : ""));
    this.invariant = breach.invariant();
  }

  Invariant invariant() {
    return invariant;
  }

  private static String message(long seed, World.Breach breach, Trace trace) {
    return String.format(
        Locale.ROOT,
        "seed %d breaks %s at %.3f ms: %s%n%n"
            + "The last events:%n  %s%n%n"
            + "All of them: system-test/one SimulationTest#replay"
            + " -Dsim.seed=%d",
        seed,
        breach.invariant(),
        breach.atNanos() / 1e6,
        breach.detail(),
        String.join(System.lineSeparator() + "  ", trace.tail()),
        seed);
  }

  static String stackOf(Throwable error) {
    StringWriter text = new StringWriter();
    error.printStackTrace(new PrintWriter(text));
    return text.toString();
  }
}
