package io.quorate.storage.control.job.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CompareRestoreRequest;
import io.quorate.internal.v1.PreviewRestoreRequest;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.RestoreTally;
import io.quorate.model.backup.ShardScopes;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.restore.BackupReader;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.LeaderCalls;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.control.job.backup.PreviewBudgets.Budget;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import io.vertx.grpc.server.GrpcServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Previews of restores in place. As in the job, the leader of {@code meta} finds the state to
 * restore, and each group's leader compares its keys with it. A preview writes nothing and holds no
 * history. When its time is up, it returns what it has found, marked as incomplete. Thread-safe.
 */
public final class RestorePreviews implements Service {
  private static final Logger LOG = LoggerFactory.getLogger(RestorePreviews.class);

  /** Clients wait ten seconds by default. */
  private static final long BUDGET_MS = 5_000;

  /** The time for a group's partial result to arrive. */
  private static final long REPLY_MS = 1_000;

  /** Below the time for which a gateway waits for a dry run. */
  private static final long DRY_RUN_MS = 1_500;

  private static final long RETRY_MS = 50;

  /** Bounds the memory too, since each comparison may buffer archived changes. */
  private static final int THREADS = 2;

  private static final int MAX_QUEUED = 256;
  private static final String OUT_OF_TIME =
      "the comparison ran out of time; a longer prefix makes it faster";

  private final RestoreStart start;
  private final Groups groups;
  private final CatalogFeed feed;
  private final BackgroundThrottle throttle;
  private final LeaderCalls<CompareRestoreRequest, RestoreDifferences> leaders;
  private final PreviewBudgets budgets = new PreviewBudgets(System::nanoTime);
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(MAX_QUEUED),
          new DefaultThreadFactory("restore-preview", true),
          (task, pool) -> {
            throw ErrorCode.OVERLOADED.error("too many previews are running; retry later");
          });

  public RestorePreviews(
      String nodeId,
      RestoreStart start,
      Groups groups,
      CatalogFeed feed,
      PeerCalls peers,
      BackgroundThrottle throttle) {
    this.start = start;
    this.groups = groups;
    this.feed = feed;
    this.throttle = throttle;
    this.leaders =
        new LeaderCalls<>(nodeId, peers, feed, Methods.NODE_COMPARE_RESTORE, this::compare);
    threads.allowCoreThreadTimeOut(true);
  }

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(
        server, Methods.NODE_PREVIEW_RESTORE, ErrorCode.DEADLINE_EXCEEDED, this::preview);
    InboundCall.serveAsync(
        server, Methods.NODE_COMPARE_RESTORE, ErrorCode.DEADLINE_EXCEEDED, this::compare);
  }

  private CompletionStage<RestoreDifferences> preview(PreviewRestoreRequest request) {
    CatalogView view = feed.require();
    Group meta = new Leaders(view, groups).led(CatalogKeys.GROUP);
    BackupWork work = work(request, view);
    Budget budget = budgets.begin(request.getTenantId(), CatalogKeys.GROUP, BUDGET_MS);
    long nowMs = meta.clock().wallMs();
    return CompletableFuture.supplyAsync(() -> start.preview(work, nowMs, view, budget), threads)
        .orTimeout(BUDGET_MS, TimeUnit.MILLISECONDS)
        .thenCompose(found ->
            found.isPresent()
                ? inAllGroups(found.get(), view, budget)
                : CompletableFuture.completedFuture(
                    incomplete(
                        "the archive has not reached that time yet; the restore would wait for it")))
        .exceptionally(failure -> explained("", failure));
  }

  /**
   * Rejects the dry run of a restore into a new tenant or cluster if the archive lacks its time. If
   * that can't be decided in time, the dry run gets a warning. Other changes pass.
   */
  public CompletionStage<CatalogChange> checkDryRun(CatalogChange change, long nowMs) {
    RestoreBackupRequest request = change.getDryRun().getRestoreBackup();
    if (request.getUntilMs() == 0) {
      return CompletableFuture.completedStage(change);
    }
    BackupWork work =
        BackupWork.newBuilder()
            .setBackupId(request.getBackupId())
            .setRestore(true)
            .setTenant(TenantRecord.newBuilder().setShards(request.getTenant().getShards()))
            .setSource(request.getSource())
            .setUntilMs(request.getUntilMs())
            .build();
    long endMs = MonotonicClock.nowMs() + DRY_RUN_MS;
    return CompletableFuture.runAsync(
            () ->
                start.requireState(
                    work, nowMs, feed.require(), () -> MonotonicClock.nowMs() > endMs),
            threads)
        .orTimeout(DRY_RUN_MS, TimeUnit.MILLISECONDS)
        .handle((checked, failure) -> failure == null ? change : unchecked(change, failure));
  }

  private static CatalogChange unchecked(CatalogChange change, Throwable failure) {
    if (GrpcFailure.unwrap(failure) instanceof QuorateException error
        && error.code() == ErrorCode.ARCHIVE_INCOMPLETE) {
      throw error;
    }
    LOG.info("archive not checked for a restore's plan error={}", failure.toString());
    CatalogChange.Builder warned = change.toBuilder();
    warned
        .getDryRunBuilder()
        .getRestoreBackupBuilder()
        .setWarning(
            "the plan could not check that the archive has this time; see: quorate backup status TENANT");
    return warned.build();
  }

  /** The tenant is found by its id, since a name can be used again. */
  private static BackupWork work(PreviewRestoreRequest request, CatalogView view) {
    TenantRecord tenant =
        view.getTenantsList().stream()
            .filter(one -> one.getTenantId() == request.getTenantId())
            .findFirst()
            .orElseThrow(() -> ErrorCode.NOT_FOUND.error("the tenant no longer exists"));
    BackupWork.Builder work = BackupWork.newBuilder();
    if (request.hasSelected()) {
      work.setSelected(request.getSelected());
    }
    return work.setBackupId(request.getBackupId())
        .setTenant(tenant)
        .setSource(tenant.getName())
        .setGroup(request.getGroup())
        .setRestore(true)
        .setOverwrite(true)
        .setUntilMs(request.getUntilMs())
        .setPrefix(request.getPrefix())
        .build();
  }

  private CompletionStage<RestoreDifferences> inAllGroups(
      BackupWork work, CatalogView view, Budget budget) {
    List<CompletableFuture<RestoreDifferences>> results = new ArrayList<>();
    routing(work, view)
        .forEach((groupId, routing) -> {
          var request =
              CompareRestoreRequest.newBuilder()
                  .setGroupId(groupId)
                  .setWork(work)
                  .setRouting(routing);
          results.add(inGroup(request.build(), budget).toCompletableFuture());
        });
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(ended -> {
          RestoreTally tally = new RestoreTally();
          results.forEach(result -> tally.add(result.join()));
          return tally.result();
        });
  }

  /** By group, the routes that the restore writes to, and their tenants. */
  private static Map<String, CatalogView.Builder> routing(BackupWork work, CatalogView view) {
    Map<Integer, TenantRecord> tenants =
        view.getTenantsList().stream()
            .collect(Collectors.toMap(TenantRecord::getTenantId, tenant -> tenant));
    Map<String, CatalogView.Builder> byGroup = new TreeMap<>();
    for (ShardRangeRecord route : ShardScopes.narrow(view, work).getRoutesList()) {
      int tenantId = route.getTenantId();
      if (!work.getGroup().isEmpty() || tenantId == work.getTenant().getTenantId()) {
        TenantRecord tenant = tenants.getOrDefault(tenantId, TenantRecord.getDefaultInstance());
        byGroup
            .computeIfAbsent(route.getGroupId(), any -> CatalogView.newBuilder())
            .addRoutes(route)
            .addTenants(
                TenantRecord.newBuilder()
                    .setTenantId(tenantId)
                    .setShards(tenant.getShards())
                    .setEtcd(EtcdTenants.isServed(tenant)));
      }
    }
    return byGroup;
  }

  /** Calls a group's leader, with retries while there is time. It never fails. */
  private CompletionStage<RestoreDifferences> inGroup(
      CompareRestoreRequest request, Budget budget) {
    long leftMs = budget.leftMs();
    return leaders
        .call(
            request.getGroupId(),
            request.toBuilder().setBudgetMs((int) leftMs).build(),
            leftMs + REPLY_MS)
        .exceptionallyCompose(failure -> {
          if (budget.leftMs() > RETRY_MS
              && GrpcFailure.unwrap(failure) instanceof QuorateException known
              && known.code().isTransient()) {
            Executor later = CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS);
            return CompletableFuture.completedFuture(request)
                .thenComposeAsync(same -> inGroup(same, budget), later);
          }
          return CompletableFuture.completedFuture(
              explained("group " + request.getGroupId() + ": ", failure));
        });
  }

  private CompletionStage<RestoreDifferences> compare(CompareRestoreRequest request) {
    Group group = new Leaders(feed.require(), groups).led(request.getGroupId());
    Budget budget =
        budgets.begin(
            request.getWork().getTenant().getTenantId(),
            request.getGroupId(),
            request.getBudgetMs());
    return CompletableFuture.supplyAsync(() -> compare(request, group, budget), threads);
  }

  private RestoreDifferences compare(CompareRestoreRequest request, Group group, Budget budget) {
    if (budget.leftMs() == 0) {
      return incomplete(OUT_OF_TIME);
    }
    BackupReader reader =
        new BackupReader(
            start.store(), group, request.getWork(), throttle, budget, new LongAdder(), 0);
    try {
      start.store().requireIdentity();
      reader.preview(request.getRouting());
      return reader.differences();
    } catch (CancellationException e) {
      return reader.differences().toBuilder().setIncomplete(OUT_OF_TIME).build();
    } catch (RevisionException e) {
      throw ErrorCode.UNAVAILABLE.error("it was compacted during the comparison", e);
    }
  }

  /** Tells the errors with which the job would fail too from those of the preview. */
  private static RestoreDifferences explained(String where, Throwable failure) {
    Throwable cause = GrpcFailure.unwrap(failure);
    if (cause instanceof CancellationException || cause instanceof TimeoutException) {
      return incomplete(OUT_OF_TIME);
    }
    if (!(cause instanceof QuorateException error)) {
      LOG.error("preview of a restore failed", cause);
      return incomplete(where + "internal error; the log of the leader of meta says more");
    }
    return switch (error.code()) {
      case CONFLICT, ARCHIVE_INCOMPLETE, BACKUP_DAMAGED ->
          RestoreDifferences.newBuilder().setFailure(where + error.detail()).build();
      default -> incomplete(where + error.detail());
    };
  }

  private static RestoreDifferences incomplete(String reason) {
    return RestoreDifferences.newBuilder().setIncomplete(reason).build();
  }

  public void stop() {
    threads.shutdown();
  }
}
