package io.quorate.storage.control.admin.transaction;

import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import java.util.List;
import java.util.Optional;

/** All records of the catalog as of one revision of group {@code meta}. */
public interface CatalogReader {
  Optional<CatalogRecord> get(String name);

  /**
   * Lists records in name order.
   *
   * @param prefix the prefix of their names
   * @param after exclusive lower bound of the names; empty: from the first
   */
  List<CatalogRecord> list(String prefix, String after, int limit);

  /** An index of the tenants at about this revision, if one is at hand. */
  default Optional<TenantDirectory> directory() {
    return Optional.empty();
  }
}
