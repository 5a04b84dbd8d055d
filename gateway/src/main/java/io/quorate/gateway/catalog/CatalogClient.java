package io.quorate.gateway.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.gateway.catalog.CatalogCalls.Asked;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.AutopilotReply;
import io.quorate.internal.v1.AutopilotRequest;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GatewayReports;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.PreviewRestoreRequest;
import io.quorate.internal.v1.RecordEventsRequest;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.internal.v1.ShareReply;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.internal.v1.SurveyBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantUsageRequest;
import io.quorate.internal.v1.TrafficReply;
import io.quorate.internal.v1.TrafficRequest;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.op.Limits;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads and changes the catalog at its leader, which {@link CatalogCalls} finds. Nothing is cached,
 * so the next lookup sees a disabled user. One per event loop.
 */
public final class CatalogClient {
  private static final long CHANGE_TIMEOUT_MS = 10_000;
  private static final long SIGN_IN_TIMEOUT_MS = 2_000;

  /** Generating an RSA key takes a random time, on a busy machine sometimes over ten seconds. */
  private static final long ROTATION_TIMEOUT_MS = 60_000;

  /** A large backup takes minutes to delete. */
  private static final long BACKUP_TIMEOUT_MS = 600_000;

  /** Above the time after which the nodes return an incomplete preview. */
  private static final long PREVIEW_TIMEOUT_MS = 7_000;

  private static final long SHOWN_WITHIN_MS = 2_000;
  private static final long SHOWN_CHECK_MS = 5;

  private static final int MAX_LISTED = 1_000;

  private final NodeClient nodes;
  private final CatalogSource catalogs;
  private final CatalogCalls calls;
  private final RevocationProgress revocations;
  private Consumer<JobRecord> tracedJobs = job -> {};

  /**
   * Creates a client that calls the catalog's replicas.
   *
   * @param patienceMs how long a request waits for the catalog's leader; at least the timeout of
   *     key requests
   */
  public CatalogClient(NodeClient nodes, CatalogSource catalogs, long patienceMs) {
    this.nodes = nodes;
    this.catalogs = catalogs;
    this.calls = new CatalogCalls(nodes, catalogs, patienceMs);
    this.revocations = new RevocationProgress(nodes, catalogs, calls);
  }

  public RevocationProgress revocations() {
    return revocations;
  }

  /** Sets the listener for the jobs that traced requests start through this client. */
  public void onTracedJob(Consumer<JobRecord> listener) {
    tracedJobs = listener;
  }

  /**
   * Looks up a user, including the password hash.
   *
   * @return empty when there is no such user or tenant; fails with UNAVAILABLE when no node replies
   */
  public Future<Optional<UserRecord>> user(String tenant, String username) {
    LookupUserRequest request =
        LookupUserRequest.newBuilder().setTenant(tenant).setUsername(username).build();
    return calls
        .read(Methods.CATALOG_LOOKUP_USER, request)
        .map(Optional::of)
        .recover(Problems.on(ErrorCode.NOT_FOUND, Future.succeededFuture(Optional.empty())));
  }

  public Future<Optional<ApiKeyRecord>> apiKey(int tenantId, String keyId) {
    return get(CatalogKeys.apiKey(tenantId, keyId), ApiKeyRecord.parser());
  }

  /** Looks up a user's first session whose id has a prefix. */
  public Future<Optional<SessionRecord>> session(int tenantId, String username, String idPrefix) {
    return list(CatalogKeys.session(tenantId, username, idPrefix), "", 1)
        .map(page ->
            page.getRowsList().stream().findFirst().map(row -> parse(row, SessionRecord.parser())));
  }

  /** Checks whether the catalog has a leader now, without waiting for one. */
  public Future<?> ping() {
    return pollRecords(CatalogKeys.CLUSTER, 1);
  }

  private Future<ListCatalogResponse> pollRecords(String prefix, int limit) {
    return calls.poll(
        Methods.CATALOG_LIST,
        ListCatalogRequest.newBuilder().setPrefix(prefix).setLimit(limit).build());
  }

  /** Lists records by name prefix; see {@link CatalogKeys}. */
  public Future<ListCatalogResponse> list(String prefix, String after, int limit) {
    return calls.read(
        Methods.CATALOG_LIST,
        ListCatalogRequest.newBuilder().setPrefix(prefix).setAfter(after).setLimit(limit).build());
  }

  /** The records whose names have this prefix, 1,000 at most. */
  public <T> Future<List<T>> all(String prefix, Parser<T> parser) {
    return list(prefix, "", MAX_LISTED).map(page -> parse(page, parser));
  }

  /** All records whose names have this prefix, for kinds whose number the catalog limits. */
  public <T> Future<List<T>> allPages(String prefix, Parser<T> parser) {
    return pagesAfter(prefix, "", parser, new ArrayList<>());
  }

  private <T> Future<List<T>> pagesAfter(
      String prefix, String after, Parser<T> parser, List<T> found) {
    return list(prefix, after, MAX_LISTED)
        .compose(page -> {
          found.addAll(parse(page, parser));
          return page.getMore()
              ? pagesAfter(prefix, page.getRows(page.getRowsCount() - 1).getName(), parser, found)
              : Future.succeededFuture(found);
        });
  }

  /** One record by its whole name. */
  public <T> Future<Optional<T>> get(String name, Parser<T> parser) {
    return list(name, "", 1).map(page -> find(page, name, parser));
  }

  /**
   * Like {@link #get}, but it does not wait for a leader, for callers that can do without the
   * record.
   */
  public <T> Future<Optional<T>> poll(String name, Parser<T> parser) {
    return pollRecords(name, 1).map(page -> find(page, name, parser));
  }

  private static <T> Optional<T> find(ListCatalogResponse page, String name, Parser<T> parser) {
    return page.getRowsList().stream()
        .filter(row -> row.getName().equals(name))
        .findFirst()
        .map(row -> parse(row, parser));
  }

  /** Parses the records of a listing. */
  public static <T> List<T> parse(ListCatalogResponse page, Parser<T> parser) {
    return page.getRowsList().stream().map(row -> parse(row, parser)).toList();
  }

  private static <T> T parse(ListCatalogResponse.Row row, Parser<T> parser) {
    try {
      return parser.parseFrom(row.getRecord());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("catalog record " + row.getName() + " is damaged", e);
    }
  }

  /**
   * Changes users, sessions or API keys. Does not wait for this gateway's catalog view: views carry
   * only the revocations, which are pushed to all gateways and nodes.
   *
   * @return fails with OUTCOME_UNKNOWN when the change may have been applied
   */
  public Future<CatalogChanged> change(Actor actor, IdentityChange change) {
    return once(of(actor, change));
  }

  /** Starts or renews a session. This is safe to repeat, so it is retried at the next node. */
  public Future<CatalogChanged> signIn(Actor actor, IdentityChange change) {
    return calls.ask(
        new Asked<>(Methods.CATALOG_CHANGE, of(actor, change), SIGN_IN_TIMEOUT_MS, true));
  }

  private static CatalogChange of(Actor actor, IdentityChange change) {
    return CatalogChange.newBuilder().setActor(actor).setIdentity(change).build();
  }

  /**
   * Reads a tenant from the catalog leader, since the cached view may be stale.
   *
   * @return empty when there is no such tenant; fails with UNAVAILABLE when no node replies
   */
  public Future<Optional<TenantRecord>> tenant(String name) {
    return get(CatalogKeys.tenant(name), TenantRecord.parser());
  }

  /** Reports the demand of this gateway's tenants, and returns their rate limit shares. */
  public Future<ShareReply> share(ShareRequest request) {
    return calls.poll(Methods.RATES_SHARE, request);
  }

  /** Forwards a request about settings to the other gateways. */
  public Future<GatewayReports> gatewaySettings(SettingsRequest request, long timeoutMs) {
    return calls.ask(new Asked<>(Methods.SETTINGS_OF_GATEWAYS, request, timeoutMs, false));
  }

  /** Returns the autopilot's state, and a forecast of up to so many steps. */
  public Future<AutopilotReply> autopilot(int maxSteps) {
    return calls.read(
        Methods.NODE_AUTOPILOT, AutopilotRequest.newBuilder().setMaxSteps(maxSteps).build());
  }

  /** Returns a tenant's traffic over all gateways. */
  public Future<TrafficReply> traffic(int tenantId) {
    return calls.read(
        Methods.RATES_TRAFFIC, TrafficRequest.newBuilder().setTenantId(tenantId).build());
  }

  /** Returns a tenant's storage usage over all groups. */
  public Future<UsageTotals> usage(int tenantId) {
    return calls.read(
        Methods.USAGE_GET, TenantUsageRequest.newBuilder().setTenantId(tenantId).build());
  }

  /**
   * Lists, verifies or deletes backups, at a node that has the store that all should share.
   *
   * @param method one of {@link Methods}
   * @param backupId empty for all backups
   */
  public Future<List<BackupInfo>> backups(
      Method<BackupRequest, BackupList> method, String backupId) {
    return backups(method, backupId, "");
  }

  /**
   * Lists, verifies or deletes the backups of one tenant.
   *
   * @param tenant empty for all tenants
   */
  public Future<List<BackupInfo>> backups(
      Method<BackupRequest, BackupList> method, String backupId, String tenant) {
    BackupRequest request =
        BackupRequest.newBuilder().setBackupId(backupId).setTenant(tenant).build();
    // Verifying a large backup continues past the deadline, so it must not be retried elsewhere.
    boolean repeatable = !method.equals(Methods.NODE_VERIFY_BACKUP);
    long timeoutMs = repeatable ? BACKUP_TIMEOUT_MS : Limits.MAX_FULL_PASS_SECONDS * 1_000L;
    Asked<BackupRequest, BackupList> asked = new Asked<>(method, request, timeoutMs, repeatable);
    return calls
        .ask(asked)
        .recover(
            failure -> atOtherNodes(asked, failure, catalogs.current().getNodesList().iterator()))
        .map(CatalogClient::parse);
  }

  /** What can be restored. That can be costly, so a timeout is not retried. */
  public Future<BackupStatus> surveyBackups(SurveyBackupsRequest request, long timeoutMs) {
    return calls
        .ask(new Asked<>(Methods.NODE_SURVEY_BACKUPS, request, timeoutMs, false))
        .map(reply -> ApiJson.decode(reply.getStatus(), BackupStatus.class));
  }

  /** Compares a backup with the current keys. That is costly, so a timeout is not retried. */
  public Future<RestoreDifferences> previewRestore(PreviewRestoreRequest request) {
    return calls.atEachReplica(
        new Asked<>(Methods.NODE_PREVIEW_RESTORE, request, PREVIEW_TIMEOUT_MS, false));
  }

  /** Repeats a request at the next node while it fails because nodes have no backup store. */
  private Future<BackupList> atOtherNodes(
      Asked<BackupRequest, BackupList> asked, Throwable failure, Iterator<NodeRecord> others) {
    if (Problems.codeOf(failure) != ErrorCode.BACKUP_STORE_MISSING || !others.hasNext()) {
      return Future.failedFuture(failure);
    }
    return nodes
        .call(others.next().getNodeId(), asked.method(), asked.request(), asked.timeoutMs())
        .recover(next ->
            atOtherNodes(
                asked, Problems.codeOf(next) == ErrorCode.UNAVAILABLE ? failure : next, others));
  }

  private static List<BackupInfo> parse(BackupList list) {
    return list.getManifestsList().stream()
        .map(json -> ApiJson.decode(json, BackupInfo.class))
        .toList();
  }

  /**
   * Applies a change and writes its audit line. Completes when this gateway's catalog view has the
   * change, so that the next request sees it, or after two seconds without it.
   *
   * @param actor the requester
   * @return fails with OUTCOME_UNKNOWN when the change may have been applied
   */
  public Future<CatalogChanged> change(Actor actor, CatalogChange.Builder change) {
    CatalogChange request = change.setActor(actor).build();
    return once(request)
        .onSuccess(changed -> {
          String trace = actor.getTraceparent();
          if (!trace.isEmpty() && trace.equals(changed.getJob().getActor().getTraceparent())) {
            tracedJobs.accept(changed.getJob());
          }
        })
        .compose(changed ->
            untilShown(view -> new AppliedChange(request, changed).isIn(catalogs.tenants()))
                .map(changed));
  }

  /**
   * What a change would return, or why it would be rejected. Nothing is changed, or written to the
   * audit log.
   */
  public Future<CatalogChanged> dryRun(Actor actor, CatalogChange.Builder change) {
    CatalogChange request =
        CatalogChange.newBuilder().setActor(actor).setDryRun(change.setActor(actor)).build();
    return calls.read(Methods.CATALOG_CHANGE, request);
  }

  /**
   * Waits up to two seconds until this gateway's catalog view has the current node and group
   * records, whichever process wrote them. Succeeds without a catalog leader, since nothing newer
   * can be read then.
   */
  public Future<Void> catchUp() {
    return Future.all(newest(CatalogKeys.NODES), newest(CatalogKeys.GROUPS))
        .compose(found -> {
          long revision = Math.max(found.<Long>resultAt(0), found.<Long>resultAt(1));
          return untilShown(view -> view.getRevision() >= revision);
        })
        .<Void>mapEmpty()
        .recover(Problems.on(ErrorCode.UNAVAILABLE, Future.succeededFuture()));
  }

  /** The highest revision among the records with this name prefix. */
  private Future<Long> newest(String prefix) {
    return pollRecords(prefix, MAX_LISTED)
        .map(page ->
            page.getRowsList().stream()
                .mapToLong(ListCatalogResponse.Row::getModRevision)
                .max()
                .orElse(0));
  }

  /**
   * Waits up to two seconds until this gateway's catalog view no longer lists the job as running,
   * so that later responses reflect its result.
   */
  public Future<?> hasEnded(long jobId) {
    return untilShown(
        view -> view.getJobsList().stream().noneMatch(running -> running.getJobId() == jobId));
  }

  private Future<?> untilShown(Predicate<CatalogView> shown) {
    return untilShown(shown, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SHOWN_WITHIN_MS));
  }

  private Future<?> untilShown(Predicate<CatalogView> shown, long untilNanos) {
    Context context = Vertx.currentContext();
    if (context == null || shown.test(catalogs.current())) {
      return Future.succeededFuture();
    }
    if (System.nanoTime() - untilNanos > 0) {
      catalogs.suspectStale();
      return Future.succeededFuture();
    }
    return context
        .owner()
        .timer(SHOWN_CHECK_MS, TimeUnit.MILLISECONDS)
        .compose(over -> untilShown(shown, untilNanos));
  }

  /** Writes audit lines for events that are not catalog changes. */
  public Future<CatalogChanged> record(List<AuditEvent> events) {
    return once(
        CatalogChange.newBuilder()
            .setRecordEvents(RecordEventsRequest.newBuilder().addAllEvents(events))
            .build());
  }

  private Future<CatalogChanged> once(CatalogChange change) {
    long timeoutMs = change.hasRotateSigningKey() ? ROTATION_TIMEOUT_MS : CHANGE_TIMEOUT_MS;
    return calls.ask(new Asked<>(Methods.CATALOG_CHANGE, change, timeoutMs, false));
  }
}
