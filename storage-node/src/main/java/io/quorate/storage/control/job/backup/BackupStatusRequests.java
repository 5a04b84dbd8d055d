package io.quorate.storage.control.job.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.client.admin.BackupStatus;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SurveyBackupsReply;
import io.quorate.internal.v1.SurveyBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.vertx.grpc.server.GrpcServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code Node/SurveyBackups} at the leader of {@code meta}. Owners, staff and the choice of
 * a restore's backup have a thread each, so that none can delay the others. Thread-safe.
 */
public final class BackupStatusRequests implements Service {
  /** After this time, a survey of one tenant leaves the older backups out. */
  private static final long BUDGET_MS = 4_000;

  private static final long MAX_QUEUED_MS = 30_000;
  private static final int MAX_QUEUED = 32;
  private static final int MAX_OF_TENANT = 4;

  private final BackupSurveyor surveyor;
  private final CatalogFeed feed;
  private final Groups groups;
  private final ExecutorService ofOwners = thread();
  private final ExecutorService ofStaff = thread();
  private final ExecutorService ofRestores = thread();

  /** The tenant of each pending request of an owner. Guarded by itself. */
  private final List<Integer> pending = new ArrayList<>();

  public BackupStatusRequests(BackupSurveyor surveyor, CatalogFeed feed, Groups groups) {
    this.surveyor = surveyor;
    this.feed = feed;
    this.groups = groups;
  }

  private static ExecutorService thread() {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.MINUTES,
        new ArrayBlockingQueue<>(MAX_QUEUED),
        new DefaultThreadFactory("backup-status", true),
        (task, pool) -> {
          throw overloaded();
        });
  }

  private static QuorateException overloaded() {
    return ErrorCode.OVERLOADED.error(
        "too many requests are examining the backup store; retry later");
  }

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(
        server, Methods.NODE_SURVEY_BACKUPS, ErrorCode.DEADLINE_EXCEEDED, this::serve);
  }

  private CompletionStage<SurveyBackupsReply> serve(SurveyBackupsRequest request) {
    CatalogView view = feed.require();
    var _ = new Leaders(view, groups).led(CatalogKeys.GROUP);
    FormatLevel.OPERATIONS.require(view, "the status of backups");
    if (!request.getOwnBackups()) {
      return submit(request, view, request.getBackupsOnly() ? ofRestores : ofStaff);
    }
    Integer tenantId = request.getTenantId();
    synchronized (pending) {
      if (Collections.frequency(pending, tenantId) >= MAX_OF_TENANT) {
        throw overloaded();
      }
      CompletionStage<SurveyBackupsReply> reply = submit(request, view, ofOwners);
      pending.add(tenantId);
      return reply.whenComplete((done, error) -> release(tenantId));
    }
  }

  private void release(Integer tenantId) {
    synchronized (pending) {
      pending.remove(/* element */ tenantId);
    }
  }

  private CompletionStage<SurveyBackupsReply> submit(
      SurveyBackupsRequest request, CatalogView view, Executor thread) {
    long arrivedMs = MonotonicClock.nowMs();
    return CompletableFuture.supplyAsync(
        () -> {
          if (MonotonicClock.nowMs() - arrivedMs > MAX_QUEUED_MS) {
            throw overloaded();
          }
          BackupStatus status = status(request, view, arrivedMs + BUDGET_MS);
          return SurveyBackupsReply.newBuilder().setStatus(ApiJson.encode(status)).build();
        },
        thread);
  }

  private BackupStatus status(SurveyBackupsRequest request, CatalogView view, long deadlineMs) {
    if (request.getBackupsOnly()) {
      return surveyor.survey().ofBackups(surveyor.cluster(view));
    } else if (request.getTenantId() == 0) {
      return surveyor.cache().current();
    }
    TenantRecord tenant =
        view.getTenantsList().stream()
            .filter(one -> one.getTenantId() == request.getTenantId())
            .findFirst()
            .orElseThrow(() -> ErrorCode.NOT_FOUND.error("the tenant no longer exists"));
    return surveyor
        .survey()
        .ofTenant(surveyor.cluster(view), tenant, () -> MonotonicClock.nowMs() > deadlineMs);
  }

  public void stop() {
    List.of(ofOwners, ofStaff, ofRestores).forEach(ExecutorService::shutdown);
  }
}
