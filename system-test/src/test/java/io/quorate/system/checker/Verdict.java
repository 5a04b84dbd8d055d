package io.quorate.system.checker;

/**
 * The result of a linearizability search. Only {@link Linearizable} passes; an undecided search
 * fails.
 */
public sealed interface Verdict {
  record Linearizable(int operations) implements Verdict {}

  record Violation(String key, String explanation) implements Verdict {}

  /** The search reached its bound without a result. */
  record Unknown(String key, String explanation) implements Verdict {}
}
