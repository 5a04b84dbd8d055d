package io.quorate.model.health;

/** What nodes and gateways share when they report that they are impaired. */
public final class LastingImpairment {
  /** Health and metrics leave out shorter impairments, so that a hiccup degrades no cluster. */
  public static final long MIN_MS = 10_000;

  public static final String LOG_REMEDY =
      "Restart or repair the program that reads its standard output and error, such as the log"
          + " collector. The server continues to serve, but drops log lines once its queue is full.";

  private LastingImpairment() {}
}
