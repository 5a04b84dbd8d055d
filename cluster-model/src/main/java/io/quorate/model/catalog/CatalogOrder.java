package io.quorate.model.catalog;

import io.quorate.internal.v1.CatalogView;

/** Orders two views of one cluster's catalog by recency. */
public final class CatalogOrder {
  private CatalogOrder() {}

  /**
   * Compares recovery times first: revisions go back when group {@code meta} is recovered from a
   * lagging replica.
   */
  public static boolean isNewer(CatalogView view, CatalogView known) {
    long recovered = view.getCluster().getRecoveredAtMs();
    long knownRecovered = known.getCluster().getRecoveredAtMs();
    return recovered == knownRecovered
        ? view.getRevision() > known.getRevision()
        : recovered > knownRecovered;
  }

  /** Whether two views have the same records. Their revisions can differ between nodes. */
  public static boolean haveSameContent(CatalogView view, CatalogView known) {
    return view.toBuilder().setRevision(known.getRevision()).build().equals(known);
  }
}
