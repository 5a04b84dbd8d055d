package io.quorate.model.catalog;

import io.quorate.internal.v1.CatalogConfirmation;
import io.quorate.internal.v1.CatalogLease;
import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.error.ErrorCode;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The age of a server's catalog: the time since a quorum of {@code meta} confirmed that it lacks no
 * change. A confirmation is a lease: the server serves clients until the age reaches its limit.
 * Only monotonic clocks are used, and servers exchange only durations. Thread-safe.
 */
public final class CatalogAge {
  /**
   * How often a replica of {@code meta} has its catalog confirmed; half as often on an idle node.
   */
  public static final long CONFIRM_MS = 500;

  /** The age at which a server looks for another source. */
  public static final long SUSPECT_MS = 2_000;

  /** The time within which changes reach all servers. */
  public static final long PROMISED_MS = 5_000;

  /** The default limit of the age. */
  public static final long DEFAULT_MAX_MS = 60_000;

  /** The age above which health reports it: longer than an election and a change of the source. */
  private static final long REPORTED_MS = 10_000;

  /**
   * Smaller gains are ignored, so that two nodes that follow each other gain nothing from the drift
   * of their clocks.
   */
  private static final long MIN_GAIN_NANOS = 100_000_000;

  private final long maxMs;
  private final LongSupplier nanoTime;
  private final long createdAtNanos;
  private volatile OptionalLong confirmedAt = OptionalLong.empty();
  private volatile long revision;

  /** Creates an age with the default limit. */
  public CatalogAge() {
    this(DEFAULT_MAX_MS, System::nanoTime);
  }

  /**
   * Creates the age of a catalog that is not confirmed yet.
   *
   * @param maxMs the age above which requests are rejected
   */
  public CatalogAge(long maxMs, LongSupplier nanoTime) {
    this.maxMs = maxMs;
    this.nanoTime = nanoTime;
    this.createdAtNanos = nanoTime.getAsLong();
  }

  /**
   * Records that the catalog has all changes from before this time, and returns whether that is
   * news.
   */
  public synchronized boolean confirm(long atNanos) {
    boolean isNews = confirmedAt.isEmpty() || atNanos - confirmedAt.getAsLong() >= MIN_GAIN_NANOS;
    if (isNews) {
      confirmedAt = OptionalLong.of(atNanos);
    }
    return isNews;
  }

  /** Records that the catalog has all changes up to this revision of {@code meta}. */
  public void confirmRevision(long confirmed) {
    revision = confirmed;
  }

  /** The lease of a server that has this view, for its reports. */
  public CatalogLease.Builder lease(CatalogView view) {
    return CatalogLease.newBuilder()
        .setRevision(Math.max(revision, view.getRevision()))
        .setRemainingMs(maxMs);
  }

  /** The age; before the first confirmation, the time since the server started. */
  public long ms() {
    long sinceNanos = confirmedAt.orElse(createdAtNanos);
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - sinceNanos);
  }

  /** Whether the catalog was confirmed within this time. */
  public boolean isWithin(long limitMs) {
    return confirmedAt.isPresent() && ms() <= limitMs;
  }

  /** Whether all nodes send confirmations. Until then, a current catalog can seem old. */
  public static boolean isReliableIn(CatalogView view) {
    return FormatLevel.LONG_RUNNING.isActiveIn(view);
  }

  /** Whether the catalog is old enough for a finding. */
  public boolean needsFinding(CatalogView view) {
    return isExpired(view) || (ms() > REPORTED_MS && isReliableIn(view));
  }

  /** Whether the catalog is older than the operator allows. */
  public boolean isExpired(CatalogView view) {
    return !isWithin(maxMs) && isReliableIn(view);
  }

  /**
   * Throws UNAVAILABLE if the catalog is expired. Clients of all releases try another server after
   * that code.
   */
  public void requireUnexpired(CatalogView view) {
    if (isExpired(view)) {
      throw ErrorCode.UNAVAILABLE.error(
          "stale catalog: no quorum of meta has confirmed this server's catalog within cluster.max_catalog_age_ms; retry at another server");
    }
  }

  /** The message for a stream whose request arrived at this time. */
  public CatalogView message(long requestedAtNanos) {
    OptionalLong at = confirmedAt;
    long nowNanos = nanoTime.getAsLong();
    CatalogConfirmation.Builder confirmation =
        CatalogConfirmation.newBuilder()
            .setStreamNanos(nowNanos - requestedAtNanos)
            .setRevision(revision);
    at.ifPresent(nanos -> confirmation.setAgeNanos(nowNanos - nanos));
    return CatalogView.newBuilder().setConfirmation(confirmation).build();
  }

  /**
   * The time of a received confirmation by this server's clock. It counts from when the stream's
   * request was sent, so a delayed message does not make the catalog seem younger.
   */
  public OptionalLong timeOf(CatalogConfirmation confirmation, long requestedAtNanos) {
    long streamNanos =
        Math.min(confirmation.getStreamNanos(), nanoTime.getAsLong() - requestedAtNanos);
    return confirmation.hasAgeNanos()
        ? OptionalLong.of(requestedAtNanos + streamNanos - confirmation.getAgeNanos())
        : OptionalLong.empty();
  }
}
