package io.quorate.system.checker;

/**
 * The result of a linearizability search. Only {@link Linearizable} passes; an undecided search
 * fails.
 */
public sealed interface Verdict {
  record Linearizable(int operations) implements Verdict {}

  record Violation(String key, String explanation) implements Verdict {}

  /** The search was given up at its bound. */
  record Unknown(String key, String explanation) implements Verdict {}
}
