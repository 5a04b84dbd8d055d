package io.quorate.storage.control.takeover;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.Takeover;
import io.quorate.internal.v1.TakeoverChange;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.takeover.ClusterFiles;
import io.quorate.storage.background.backup.takeover.LivenessCheck;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.LeaderCalls;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.platform.finding.Findings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in takeovers, and the guard of its writes to the backup store. Reading and writing
 * the store each have a thread, because either can hang. Thread-safe.
 */
public final class NodeTakeovers {
  private static final Logger LOG = LoggerFactory.getLogger(NodeTakeovers.class);

  /** How long a store that does not respond keeps a starting node from serving. */
  private static final Duration FIRST_CHECK_LIMIT = Duration.ofSeconds(10);

  private static final long REPORT_TIMEOUT_MS = 3_000;
  private static final long DRAIN_INTERVAL_MS = 1_000;

  private final CatalogFeed feed;
  private final Supplier<String> clusterId;
  private final boolean isStoreReadOnly;
  private final Duration firstCheckLimit;
  private final Predicate<Groups> leadsMeta;
  private final TakeoverFile file;
  private final Fence fence;
  private final CompletableFuture<Boolean> firstCheck = new CompletableFuture<>();
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(2, new DefaultThreadFactory("takeover", true));
  private volatile Supplier<List<Finding>> ofStore = List::of;
  private volatile boolean isReporting;

  public NodeTakeovers(
      Path dataDirectory, Supplier<String> clusterId, CatalogFeed feed, boolean isStoreReadOnly) {
    this(
        dataDirectory,
        clusterId,
        feed,
        isStoreReadOnly,
        FIRST_CHECK_LIMIT,
        groups -> groups.led(CatalogKeys.GROUP).isPresent());
  }

  NodeTakeovers(
      Path dataDirectory,
      Supplier<String> clusterId,
      CatalogFeed feed,
      boolean isStoreReadOnly,
      Duration firstCheckLimit,
      Predicate<Groups> leadsMeta) {
    this.leadsMeta = leadsMeta;
    this.firstCheckLimit = firstCheckLimit;
    this.feed = feed;
    this.clusterId = clusterId;
    this.isStoreReadOnly = isStoreReadOnly;
    this.file = new TakeoverFile(dataDirectory);
    this.fence = new Fence(file.read(), System::nanoTime);
    var _ =
        feed.subscribe(view -> {
          fence.dropThoseOfOthers(view.getCluster().getClusterId());
          fence.follow(view.getCluster().getTakeoversList());
        });
  }

  public Fence fence() {
    return fence;
  }

  /**
   * Guards the store and the catalog, and begins the first check.
   *
   * @param archiveMs the configured interval, which a successor has from the recovery file
   */
  public void start(
      BackupStore store,
      CatalogService catalog,
      Groups groups,
      LongSupplier nowMs,
      LongSupplier archiveMs) {
    store.guardChanges(this::requireWritable);
    SuccessorWatch successors =
        new SuccessorWatch(
            id -> runs(id, store.pinned(), archiveMs.getAsLong()),
            Thread.ofPlatform().daemon().name("takeover-check")::start,
            System::nanoTime);
    catalog.prepareBy(
        new ChangeFence(
            fence,
            id -> {
              if (hasRecords(store) && isReplacedBy(id)) {
                successors.requireStopped(id);
              }
            },
            isStoreReadOnly,
            keyId -> isRetired(keyId, store)));
    ClusterFiles files = new ClusterFiles(store);
    LivenessResponder responder = new LivenessResponder(files, nowMs);
    TakeoverWatch watch = new TakeoverWatch(files, fence, responder);
    ofStore =
        () ->
            Stream.concat(
                    watch.finding().stream(),
                    responder.finding().filter(_ -> beats(store)).stream())
                .toList();
    var _ =
        firstCheck
            .completeOnTimeout(false, firstCheckLimit.toMillis(), TimeUnit.MILLISECONDS)
            .thenRun(fence::checked);
    if (!hasRecords(store)) {
      firstCheck.complete(true);
    }
    new RepeatedTask("checking the backup store for a takeover", () -> poll(watch, store, groups))
        .start(threads, 0, Takeovers.POLL_INTERVAL.toMillis());
    new RepeatedTask(
            "writing the heartbeat to the backup store", () -> beat(responder, store, groups))
        .start(threads, 1_000, 1_000);
  }

  /** A liveness request is all that a replaced cluster may write, so it has a store of its own. */
  private boolean runs(String successor, BackupStore pinned, long archiveMs)
      throws InterruptedException {
    if (!isStoreReadOnly) {
      pinned.guardChanges(_ -> {});
    }
    return new LivenessCheck(pinned, archiveMs, Thread::sleep)
        .firstRunning(List.of(successor))
        .isPresent();
  }

  private boolean isReplacedBy(String successor) {
    return fence.active().stream().anyMatch(one -> one.getSuccessorId().equals(successor));
  }

  private boolean hasRecords(BackupStore store) {
    return !store.location().isEmpty() && !clusterId.get().isEmpty();
  }

  private void poll(TakeoverWatch watch, BackupStore store, Groups groups) {
    List<Takeover> undone = List.of();
    try {
      if (hasRecords(store)) {
        undone = watch.poll(clusterId.get(), feed.tenants().view());
      }
    } finally {
      firstCheck.complete(true);
    }
    save();
    // A change of the store waits for the first check, so this must come after it.
    if (leadsMeta.test(groups)) {
      watch.reverse(undone);
    }
  }

  private boolean beats(BackupStore store) {
    return hasRecords(store) && !isStoreReadOnly && fence.refusal() == null;
  }

  private void beat(LivenessResponder responder, BackupStore store, Groups groups) {
    if (beats(store)) {
      CatalogView view = feed.tenants().view();
      boolean hasList =
          FormatLevel.FLEET.isActiveIn(view)
              && !view.getCluster().getBackupStore().getStoreId().isEmpty();
      responder.tick(groups.led(CatalogKeys.GROUP).filter(_ -> hasList), view);
    }
  }

  private boolean isRetired(String keyId, BackupStore store) {
    List<String> keyIds = store.keyIds();
    CatalogView view = feed.tenants().view();
    return view.getCluster().getSecrets().getRetiredBackupKeyIdsList().contains(keyId)
        || (keyIds.contains(keyId) && !TakeoverKeys.trusted(keyIds, view).contains(keyId));
  }

  private void requireWritable(String directory) {
    if (isStoreReadOnly) {
      throw readOnly();
    }
    var _ = firstCheck.join();
    Outcome.Refused refusal = fence.refusal();
    if (refusal != null
        && refusal.code() == ErrorCode.CLUSTER_REPLACED
        && !(fence.isDraining()
            && directory.startsWith(ChangeArchive.directories(clusterId.get())))) {
      throw Refusals.of(refusal);
    }
  }

  static QuorateException readOnly() {
    return ErrorCode.CONFLICT.error(
        "this cluster writes nothing to the backup store, because backup.read_only is set, as in a rehearsal");
  }

  /** A replaced cluster archives its last writes at once, for its successor, and then no more. */
  public long archiveIntervalMs(long configuredMs) {
    return !fence.isReplaced()
        ? configuredMs
        : fence.isDraining() ? Math.min(configuredMs, DRAIN_INTERVAL_MS) : 0;
  }

  /** Saves the known takeovers if they have changed; blocks. */
  public void save() {
    file.saveIfChanged(fence::active);
  }

  /** Reports a takeover that the catalog lacks, from one thread. It does not block. */
  public void report(LeaderCalls<CatalogChange, CatalogChanged> leader) {
    List<Takeover> unreported = fence.unreported();
    if (unreported.isEmpty()
        || isReporting
        || !FormatLevel.FLEET.isActiveIn(feed.tenants().view())) {
      return;
    }
    Takeover takeover = unreported.get(0);
    CompletionStage<CatalogChanged> reply =
        leader.call(
            CatalogKeys.GROUP,
            CatalogChange.newBuilder()
                .setActor(CatalogService.CLUSTER_ACTOR)
                .setTakeover(TakeoverChange.newBuilder().setReport(takeover))
                .build(),
            REPORT_TIMEOUT_MS);
    isReporting = true;
    var _ =
        reply.whenComplete((changed, error) -> {
          if (error != null
              && GrpcFailure.unwrap(error) instanceof QuorateException rejection
              && rejection.code() == ErrorCode.BACKUP_KEY_UNKNOWN) {
            fence.reject(takeover);
          } else if (error != null) {
            LOG.debug("takeover not recorded in the catalog, retrying", error);
          }
          isReporting = false;
        });
  }

  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>(ofStore.get());
    for (Takeover takeover : fence.active()) {
      findings.add(
          Findings.error(
              "cluster_replaced",
              "Writes are rejected, because " + Takeovers.describe(takeover) + ".",
              "Move the clients to the new cluster, and stop this one. If that rebuild was a mistake or has failed, stop its servers, and run quorate cluster undo-takeover "
                  + takeover.getSuccessorId()));
    }
    if (isStoreReadOnly) {
      findings.add(
          Findings.warning(
              "backup_store_read_only",
              "This cluster makes no backups, because backup.read_only is set, as in a rehearsal.",
              "Discard a rehearsal's machines when you are done. Send no applications to them."));
    }
    return findings;
  }

  public void stop() {
    threads.shutdown();
  }
}
