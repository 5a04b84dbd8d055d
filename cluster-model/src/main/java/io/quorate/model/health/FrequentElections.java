package io.quorate.model.health;

/** How many unplanned changes of a group's leader are too many. The alert has the same numbers. */
public final class FrequentElections {
  public static final int CHANGES = 4;
  public static final long WINDOW_MS = 15 * 60_000;

  private FrequentElections() {}
}
