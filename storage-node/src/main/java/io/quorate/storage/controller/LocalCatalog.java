package io.quorate.storage.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.storage.catalog.CatalogContent;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.catalog.CatalogRecord;
import io.quorate.storage.group.Group;
import io.quorate.storage.replica.Replicas;
import org.jspecify.annotations.Nullable;

/**
 * Reads the catalog from this node's replica of {@code meta}. Nothing is published until the
 * replica has caught up, since its state may be older than what this node knew before its restart.
 * On the reconciler thread.
 */
final class LocalCatalog {
  private final Replicas replicas;
  private final CatalogFeed feed;
  private boolean caughtUp;
  private long publishedRevision = -1;
  private @Nullable CatalogContent latest;
  // The latest content has all changes up to this revision.
  private long checkedRevision;

  LocalCatalog(Replicas replicas, CatalogFeed feed) {
    this.replicas = replicas;
    this.feed = feed;
  }

  /** Publishes the catalog if it has changed. */
  void refresh() {
    replicas.serving(CatalogKeys.GROUP).ifPresent(this::refresh);
  }

  private void refresh(Group meta) {
    if (!caughtUp) {
      caughtUp = meta.replica().status().isCaughtUp();
    }
    if (caughtUp) {
      CatalogView view = read(meta).view();
      if (view.getRevision() != publishedRevision) {
        publishedRevision = view.getRevision();
        feed.publish(view);
      }
    }
  }

  /**
   * Reads the local catalog, without users and other bulk records. Cached until the group's next
   * write, since it is read several times a second and may be large. The frequent writes of the
   * periodic cut do not count.
   */
  CatalogContent read(Group meta) {
    CatalogContent known = latest;
    long revision = meta.machine().position().revision();
    if (known == null || (revision != checkedRevision && hasChanged(meta))) {
      known = load(meta);
      latest = known;
    }
    checkedRevision = revision;
    return known;
  }

  private boolean hasChanged(Group meta) {
    byte[] cut = CatalogKeys.bytes(CatalogKeys.CUT);
    return meta.readOwnLocally(keys -> keys.mayHaveChangedBesides(cut, checkedRevision));
  }

  private static CatalogContent load(Group meta) {
    byte[] start = CatalogKeys.bytes(CatalogKeys.VIEW_START);
    byte[] end = CatalogKeys.bytes(CatalogKeys.VIEW_END);
    return meta.readOwnLocally(
        keys ->
            CatalogContent.of(
                keys.revision(),
                keys.list(start, end, Integer.MAX_VALUE).stream().map(CatalogRecord::of).toList()));
  }
}
