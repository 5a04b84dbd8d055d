package io.quorate.storage.data.group;

import io.quorate.internal.v1.CatalogView;
import java.util.Optional;

/** Makes the host of a group's housekeeping for tests. */
public final class FixedHost {
  private FixedHost() {}

  /** A node with an unlimited disk, in a cluster with a fixed catalog. */
  public static Housekeeping.Host of(CatalogView catalog) {
    return new Housekeeping.Host(
        () -> Optional.of(catalog), new HistoryBudget(() -> 0), () -> false, report -> {});
  }
}
