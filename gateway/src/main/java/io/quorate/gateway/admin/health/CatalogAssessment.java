package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.CatalogAge;
import java.util.Optional;

/** The finding about the age of this gateway's catalog. Nodes report their own. */
final class CatalogAssessment {
  static final String STALE = "catalog_stale";

  private CatalogAssessment() {}

  static Optional<Finding> assess(CatalogAge age, CatalogView catalog) {
    if (!age.needsFinding(catalog)) {
      return Optional.empty();
    }
    boolean isExpired = age.isExpired(catalog);
    return Optional.of(
        new Finding(
            isExpired ? FindingCollector.ERROR : FindingCollector.WARNING,
            STALE,
            "gateway",
            "No quorum of meta has confirmed this gateway's catalog recently, so it "
                + (isExpired ? "rejects clients." : "may serve clients whose access was revoked."),
            "Check that meta has a quorum, and that this gateway reaches its members."));
  }
}
