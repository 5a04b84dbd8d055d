package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.cluster.catalog.CatalogContent;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.control.catalog.StoredCatalog;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.replica.Replicas;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the catalog from this node's replica of {@code meta}. Nothing is published until the
 * replica has caught up, since its state may be older than what this node knew before its restart.
 * On the reconciler thread.
 */
final class LocalCatalog {
  private final Replicas replicas;
  private final CatalogFeed feed;
  private final QuorumConfirmations confirmations = new QuorumConfirmations();

  /** Of the replica alone. The feed's age may be that of another node's catalog. */
  private volatile @Nullable CatalogAge replicaAge;

  private boolean caughtUp;
  private long publishedRevision = -1;

  LocalCatalog(Replicas replicas, CatalogFeed feed) {
    this.replicas = replicas;
    this.feed = feed;
  }

  /** Publishes the catalog if it has changed. */
  void refresh() {
    replicas.serving(CatalogKeys.GROUP).ifPresent(this::refresh);
  }

  /** Publishes the result of a round that has ended since the last refresh. */
  void publishConfirmation() {
    if (confirmations.hasNewResult()) {
      refresh();
    }
  }

  private void refresh(Group meta) {
    // Before the read, which then has all that was confirmed.
    OptionalLong confirmedAt = confirmations.tick(meta.replica());
    if (!caughtUp) {
      caughtUp = meta.replica().status().isCaughtUp();
    }
    if (caughtUp) {
      CatalogContent content = read(meta);
      TenantDirectory tenants = content.tenants();
      CatalogView view = tenants.view();
      if (view.getRevision() != publishedRevision) {
        publishedRevision = view.getRevision();
        feed.publish(tenants);
      }
      CatalogAge age = Objects.requireNonNullElseGet(replicaAge, CatalogAge::new);
      replicaAge = age;
      confirmedAt.ifPresent(atNanos -> {
        age.confirm(atNanos);
        feed.confirm(view, atNanos, content.checkedRevision());
      });
    }
  }

  /** Whether the replica is no longer confirmed, as when it lags or is cut off. Thread-safe. */
  boolean isStale() {
    CatalogAge age = replicaAge;
    return age != null && age.ms() > CatalogAge.SUSPECT_MS;
  }

  /** Reads the local catalog, without users and other bulk records. */
  CatalogContent read(Group meta) {
    CatalogContent content =
        meta.readOwnLocally(keys -> new StoredCatalog(keys, feed.local()).content());
    feed.setLocal(content);
    return content;
  }
}
