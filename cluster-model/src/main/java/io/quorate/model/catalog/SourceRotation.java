package io.quorate.model.catalog;

/**
 * Decides when a server leaves the node from which it gets its catalog. A node that is cut off
 * still replies to pings, so only the catalog's age counts. The first round over the nodes is fast.
 * Later ones are slower, since {@code meta} then probably has no quorum. Not thread-safe.
 */
public final class SourceRotation {
  /** How often {@link #shouldLeave} is to be called. */
  public static final long CHECK_MS = 200;

  private static final int CHECKS_PER_SECOND = 5;
  private static final int MAX_SECONDS = 8;

  private final CatalogAge age;
  private int abandoned;
  private int checks;
  private boolean hasReplied;

  public SourceRotation(CatalogAge age) {
    this.age = age;
  }

  /** Notes that the server has turned to another node. */
  public void connecting() {
    checks = 0;
    hasReplied = false;
  }

  /** Notes that the node has sent its catalog's age. */
  public void replied() {
    hasReplied = true;
  }

  /** Whether to continue at the next of so many nodes. */
  public boolean shouldLeave(int nodes) {
    if (age.isWithin(CatalogAge.SUSPECT_MS)) {
      abandoned = 0;
      checks = 0;
      return false;
    }
    int round = abandoned / Math.max(1, nodes);
    // A node that has not replied may be sending a large catalog, so it gets more time in each
    // round.
    int seconds = hasReplied ? Math.min(round, 2) : Math.min(round + 1, MAX_SECONDS);
    boolean leaves = ++checks > seconds * CHECKS_PER_SECOND;
    if (leaves) {
      abandoned++;
    }
    return leaves;
  }
}
