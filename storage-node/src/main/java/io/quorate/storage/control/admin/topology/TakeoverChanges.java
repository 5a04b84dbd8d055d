package io.quorate.storage.control.admin.topology;

import io.quorate.internal.v1.Takeover;
import io.quorate.internal.v1.TakeoverChange;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.ArrayList;
import java.util.List;

/**
 * Records and undoes the takeovers of this cluster. An undone one stays in the catalog, since a
 * node that was off still knows it. Pure.
 */
public final class TakeoverChanges {
  private static final int MAX_RECORDED = 32;

  private TakeoverChanges() {}

  public static void apply(TakeoverChange change, CatalogTransaction catalog) {
    List<Takeover> takeovers = new ArrayList<>(catalog.cluster().getTakeoversList());
    switch (change.getChangeCase()) {
      case REPORT -> record(change.getReport(), takeovers, catalog);
      case UNDO -> undo(change.getUndo(), takeovers, catalog);
      case CHANGE_NOT_SET -> throw AdminErrors.unknownChange();
    }
    catalog.put(
        CatalogKeys.CLUSTER,
        catalog.cluster().toBuilder().clearTakeovers().addAllTakeovers(takeovers).build());
  }

  private static void record(Takeover found, List<Takeover> takeovers, CatalogTransaction catalog) {
    catalog.describe("takeover.record", "cluster/" + found.getSuccessorId());
    FormatLevels.require(FormatLevel.FLEET, "recording a takeover", catalog);
    if (!found.getClusterId().equals(catalog.cluster().getClusterId())) {
      throw AdminErrors.conflict("that takeover has replaced another cluster");
    }
    if (takeovers.size() >= MAX_RECORDED && isNew(found, takeovers)) {
      takeovers.stream().filter(Takeover::getUndone).findFirst().ifPresent(takeovers::remove);
    }
    if (takeovers.size() < MAX_RECORDED && isNew(found, takeovers)) {
      takeovers.add(found);
    } else {
      catalog.describe(AuditLog.NO_LINE, "cluster");
    }
  }

  private static boolean isNew(Takeover found, List<Takeover> takeovers) {
    return takeovers.stream().noneMatch(known -> Takeovers.isSame(known, found));
  }

  private static void undo(String successor, List<Takeover> takeovers, CatalogTransaction catalog) {
    catalog.describe("takeover.undo", "cluster/" + successor);
    FormatLevels.require(FormatLevel.FLEET, "undoing a takeover", catalog);
    if (takeovers.stream().noneMatch(one -> one.getSuccessorId().equals(successor))) {
      throw AdminErrors.notFound(
          "no cluster with that id has replaced this one; quorate cluster health names the one that has");
    }
    takeovers.replaceAll(one ->
        one.getSuccessorId().equals(successor) ? one.toBuilder().setUndone(true).build() : one);
  }
}
