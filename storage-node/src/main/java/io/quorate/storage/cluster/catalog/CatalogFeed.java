package io.quorate.storage.cluster.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.CatalogOrder;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest catalog that this node knows, and notifies subscribers of each newer one. It may
 * come from the local replica of {@code meta} or from another node; a stale one is ignored, and so
 * is that of another cluster. Thread-safe. Listeners are called on the publisher's thread, one at a
 * time, and must not block.
 */
public final class CatalogFeed {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogFeed.class);

  /** The reason for {@link #hasForeignKeys}. */
  public static final String FOREIGN_KEYS =
      "the node's data was copied or has moved, and waits for signing keys of its own; retry in a few seconds";

  private final List<Consumer<CatalogView>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> ageListeners = new CopyOnWriteArrayList<>();
  private final CatalogAge age;
  private final Predicate<CatalogView> mayFollow;
  private String ignoredClusterId = "";
  private volatile @Nullable CatalogView current;
  private volatile TenantDirectory tenants = TenantDirectory.EMPTY;
  private volatile CatalogContent local = CatalogContent.EMPTY;
  private volatile @Nullable Routing routing;
  private volatile LongSupplier clonedAtMs = () -> 0;
  private volatile BooleanSupplier isFirstStart = () -> false;

  private record Routing(long revision, RoutingTable table) {}

  public CatalogFeed() {
    this(new CatalogAge());
  }

  public CatalogFeed(CatalogAge age) {
    this(age, view -> true);
  }

  /**
   * Creates the feed of a node.
   *
   * @param mayFollow whether a catalog can be that of the node's data directory
   */
  public CatalogFeed(CatalogAge age, Predicate<CatalogView> mayFollow) {
    this.age = age;
    this.mayFollow = mayFollow;
  }

  /** Sets the time before which signing keys are those of a clone's original. */
  public void distrustKeysBefore(LongSupplier timeMs, BooleanSupplier isFirstStartOfCopy) {
    clonedAtMs = timeMs;
    isFirstStart = isFirstStartOfCopy;
  }

  /**
   * Whether no server may use the view, because its tokens would open the original of this clone.
   * That lasts until the leader of {@code meta} has replaced the keys, or a peer has shown that
   * only this node has moved. During a rolling upgrade of an older copy, the leader may be unable
   * to replace them.
   */
  public boolean hasForeignKeys(CatalogView view) {
    return SigningKeyPlan.hasKeyBefore(view, clonedAtMs.getAsLong())
        && (FormatLevel.SAFE_DEFAULTS.isActiveIn(view) || isFirstStart.getAsBoolean());
  }

  public CatalogAge age() {
    return age;
  }

  /**
   * Records that a published view had all changes at this time and up to this revision, unless it
   * is from another history than the current one.
   */
  public synchronized void confirm(CatalogView view, long atNanos, long revision) {
    CatalogView known = current;
    if (known != null
        && known.getCluster().getClusterId().equals(view.getCluster().getClusterId())
        && known.getCluster().getRecoveredAtMs() == view.getCluster().getRecoveredAtMs()
        && age.confirm(atNanos)) {
      age.confirmRevision(revision);
      ageListeners.forEach(Runnable::run);
    }
  }

  /** Calls the listener after each confirmation, and returns an action that unsubscribes. */
  public Runnable onConfirmed(Runnable listener) {
    ageListeners.add(listener);
    return () -> ageListeners.remove(listener);
  }

  /**
   * Returns the current view, to authorize a client.
   *
   * @throws QuorateException UNAVAILABLE if the catalog is missing, or exceeds its maximum age
   */
  public CatalogView requireUnexpired() {
    CatalogView view = require();
    age.requireUnexpired(view);
    if (hasForeignKeys(view)) {
      throw ErrorCode.UNAVAILABLE.error(FOREIGN_KEYS);
    }
    return view;
  }

  /**
   * Returns the current view, for a decision that can't be undone.
   *
   * @throws QuorateException UNAVAILABLE unless a quorum of {@code meta} has confirmed it recently
   */
  public CatalogView requireRecent() {
    boolean isRecent = age.isWithin(CatalogAge.PROMISED_MS);
    CatalogView view = require();
    if (!isRecent && CatalogAge.isReliableIn(view)) {
      throw ErrorCode.UNAVAILABLE.error(
          "stale catalog: this node has no contact with a quorum of meta; retry later");
    }
    return view;
  }

  /** The tenants of the current view; none before the first view. */
  public TenantDirectory tenants() {
    return tenants;
  }

  /**
   * What was last read from this node's replica of {@code meta}, which may be older than the
   * current view.
   */
  public CatalogContent local() {
    return local;
  }

  public void setLocal(CatalogContent content) {
    local = content;
  }

  public Optional<CatalogView> current() {
    return Optional.ofNullable(current);
  }

  /**
   * Returns the current view, for requests that can't be served without one.
   *
   * @throws QuorateException UNAVAILABLE before the first view
   */
  public CatalogView require() {
    CatalogView known = current;
    if (known == null) {
      throw ErrorCode.UNAVAILABLE.error(
          "this node has not loaded the catalog yet; retry in a few seconds");
    }
    return known;
  }

  /**
   * Returns the routing table of the current view, which is built on first use.
   *
   * @throws QuorateException UNAVAILABLE before the first view
   */
  public RoutingTable routing() {
    long revision = require().getRevision();
    Routing known = routing;
    if (known == null || known.revision() != revision) {
      known = new Routing(revision, RoutingTable.of(tenants));
      routing = known;
    }
    return known.table();
  }

  /**
   * Accepts a view and notifies the listeners, if it is newer and its content differs. Many writes
   * to {@code meta}, such as sign-ins, leave the view unchanged.
   */
  public synchronized void publish(CatalogView view) {
    publish(tenants.next(view));
  }

  /** As {@link #publish(CatalogView)}, for a view that is indexed. */
  public synchronized void publish(TenantDirectory indexed) {
    CatalogView view = indexed.view();
    CatalogView known = current;
    if (!view.hasCluster() || !isOwn(view) || (known != null && !isUpdate(view, known))) {
      return;
    }
    tenants = indexed;
    current = view;
    for (Consumer<CatalogView> listener : listeners) {
      listener.accept(view);
    }
  }

  private boolean isOwn(CatalogView view) {
    CatalogView known = current;
    String clusterId = view.getCluster().getClusterId();
    boolean isOwn =
        known == null ? mayFollow.test(view) : clusterId.equals(known.getCluster().getClusterId());
    if (!isOwn && !clusterId.equals(ignoredClusterId)) {
      ignoredClusterId = clusterId;
      LOG.error(
          "catalog of another cluster ignored; check node.data_dir, and which nodes run at the"
              + " configured addresses cluster={}",
          clusterId);
    }
    return isOwn;
  }

  private static boolean isUpdate(CatalogView view, CatalogView known) {
    return CatalogOrder.isNewer(view, known) && !CatalogOrder.haveSameContent(view, known);
  }

  /**
   * Calls the listener with the current view, if there is one, and with every later one.
   *
   * @return an action that unsubscribes
   */
  public synchronized Runnable subscribe(Consumer<CatalogView> listener) {
    listeners.add(listener);
    CatalogView known = current;
    if (known != null) {
      listener.accept(known);
    }
    return () -> listeners.remove(listener);
  }
}
