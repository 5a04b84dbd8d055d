package io.quorate.gateway.admin.backup;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RevertInfo;
import io.quorate.client.admin.RevertPreview;
import io.quorate.client.admin.RevertRequests.GetRevert;
import io.quorate.client.admin.RevertRequests.ListReverts;
import io.quorate.client.admin.RevertRequests.PreviewRevert;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.cluster.JobActions;
import io.quorate.gateway.audit.AuditReader;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.audit.DeletionLookup;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.KeyedRateLimiter;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.scan.RevertScans;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.PriorState;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.Job;
import io.quorate.model.job.RevertJob;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Keys;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.TimeText;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The routes of reverts. They are for a tenant's users, and the caller's rights on the keys decide.
 * One per event loop.
 */
public record RevertRoutes(
    Vertx vertx,
    Access access,
    CatalogSource catalogs,
    CatalogClient client,
    RevertScans scans,
    InstantSource clock)
    implements RouteModule {
  private static final int USUAL_LIMIT = 1_000;

  /** Each revert takes several writes to the catalog, and a place among the last jobs. */
  private static final int START_BURST = 60;

  private static final long START_INTERVAL_MS = 2_000;

  @Override
  public void mount(Router router) {
    ActionRoutes routes =
        new ActionRoutes(
            router, access, new AuditTrail(vertx, client), client.revocations(), () -> {});
    KeyedRateLimiter starts = new KeyedRateLimiter(START_BURST, START_INTERVAL_MS);
    routes.serve(PreviewRevert.class, this::preview);
    routes.serve(StartRevert.class, call -> start(call, starts));
    routes.serve(ListReverts.class, call -> list(call.caller()));
    routes.serve(
        GetRevert.class,
        call ->
            JobActions.findJob(client, call.request().job())
                .map(found ->
                    found
                        .filter(job -> maySee(call.caller(), job))
                        .map(RevertRoutes::info)
                        .orElseThrow(JobActions::noJob)));
  }

  private Future<RevertPreview> preview(Call<PreviewRevert> call) {
    PreviewRevert request = call.request();
    RevertScope scope =
        scope(
            call.caller(),
            request.prefix(),
            request.key(),
            RequestedKeys.of(
                request.prefix(), request.prefixes(), request.patterns(), catalogs.current()),
            Boolean.TRUE.equals(request.allKeys()),
            request.onlyDeleted());
    List<RevertScope> parts = RevertWorks.parts(scope);
    byte[] start =
        Keys.checkBound(
            Objects.requireNonNullElse(request.start(), RevertWorks.start(parts.get(0))));
    if (parts.stream().noneMatch(part -> RevertWorks.contains(part, ByteString.copyFrom(start)))) {
      throw QuorateException.invalid(
          "start", "invalid start: it must be the next_start of a page for the same keys");
    }
    return resolve(scope, request.before())
        .compose(resolved ->
            scans
                .preview(resolved, start, Objects.requireNonNullElse(request.limit(), USUAL_LIMIT))
                .compose(page ->
                    request.start() == null && Positions.looksLike(request.before())
                        ? scans.withChangeTime(resolved, page)
                        : Future.succeededFuture(page)));
  }

  private Future<RevertInfo> start(Call<StartRevert> call, KeyedRateLimiter starts) {
    StartRevert request = call.request();
    RevertScope scope =
        scope(
            call.caller(),
            request.prefix(),
            request.key(),
            RequestedKeys.of(
                request.prefix(), request.prefixes(), request.patterns(), catalogs.current()),
            Boolean.TRUE.equals(request.allKeys()),
            request.onlyDeleted());
    for (RevertScope part : RevertWorks.parts(scope)) {
      Authorizer.requireWrite(call.caller(), RevertWorks.start(part), RevertWorks.end(part));
    }
    if (!FormatLevel.UNDO.isActiveIn(catalogs.current())) {
      throw ErrorCode.CONFLICT.error(
          "can't start a revert until all nodes are upgraded; finish the upgrade, or use `quorate kv revert` of the previous release");
    }
    if (!starts.take(Integer.toString(scope.getTenantId()), clock.millis())) {
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "the tenant has started too many reverts; retry in a few seconds");
    }
    return resolve(scope, request.before())
        .map(resolved ->
            resolved.toBuilder()
                .setOnline(Boolean.TRUE.equals(request.online()))
                .setControllersStopped(Boolean.TRUE.equals(request.controllersStopped()))
                .setSkipUndecided(
                    (resolved.hasKept() || resolved.hasFallback())
                        && Boolean.TRUE.equals(request.skipUndecided()))
                .build())
        .compose(scans::requireDecided)
        .compose(
            resolved -> client.change(call.actor(), CatalogChange.newBuilder().setRevert(resolved)))
        .map(changed -> info(changed.getJob()));
  }

  /** The keys of a request. The caller must be allowed to read all that can match. */
  private RevertScope scope(
      Principal caller,
      byte @Nullable [] prefix,
      byte @Nullable [] key,
      Optional<RequestedKeys> several,
      boolean allKeys,
      boolean onlyDeleted) {
    boolean hasPrefix = prefix != null || several.isPresent();
    if (allKeys ? hasPrefix || key != null : hasPrefix == (key != null)) {
      throw QuorateException.invalid(
          "name either a 'prefix' or a 'key' or 'all_keys'; 'prefixes' and 'patterns' count as a prefix");
    }
    if (prefix != null && prefix.length == 0) {
      throw QuorateException.invalidField(
          "prefix", "is empty; if you mean all keys, send 'all_keys' instead");
    }
    RevertScope.Builder scope =
        RevertScope.newBuilder()
            .setTenantId(caller.tenantId())
            .setOneKey(key != null)
            .setOnlyDeleted(onlyDeleted);
    if (several.isPresent()) {
      scope.setSelected(several.get().selected()).setKeys(several.get().commonPrefix());
    } else if (!allKeys) {
      scope.setKeys(
          ByteString.copyFrom(
              key == null ? Keys.checkBound(Objects.requireNonNull(prefix)) : Keys.check(key)));
    }
    // A request for just that key means it.
    scope.setKeepsCompactionKey(key == null && hasCompactionKey(scope));
    for (RevertScope part : RevertWorks.parts(scope.build())) {
      Authorizer.requireRead(caller, RevertWorks.start(part), RevertWorks.end(part));
    }
    return scope.build();
  }

  private boolean hasCompactionKey(RevertScope.Builder scope) {
    return RevertWorks.contains(scope, ByteString.copyFromUtf8(EtcdTenants.COMPACTION_KEY))
        && FormatLevel.FLEET.isActiveIn(catalogs.current())
        && catalogs.tenant(scope.getTenantId()).filter(EtcdTenants::isServed).isPresent();
  }

  private Future<RevertScope> resolve(RevertScope scope, String before) {
    if (Positions.looksLike(before) || TimeSpan.parseMs(before.strip()).isPresent()) {
      return scans.resolve(scope, before);
    }
    Instant time = TimeText.parse("before", before, clock.millis());
    return new DeletionLookup(new AuditReader(client))
        .at(time, scope)
        .compose(deletion ->
            deletion.isPresent()
                ? Future.succeededFuture(deletion)
                : beforePause(time.toEpochMilli(), scope))
        .compose(prior ->
            prior
                .map(start ->
                    scans.resolve(
                        scope.toBuilder().setAsOfMs(start.timeMs()).build(), start.text()))
                .orElseGet(() -> scans.resolve(scope, before)));
  }

  /**
   * The writes of a pause are one change, so the time of any of them names the state before all.
   */
  private Future<Optional<PriorState>> beforePause(long timeMs, RevertScope scope) {
    return client
        .all(CatalogKeys.ENDED_JOBS, JobRecord.parser())
        .map(jobs ->
            jobs.stream()
                .filter(job ->
                    RevertJob.reverts(job, scope.getTenantId()) && job.getRevert().getCommitting())
                .filter(job ->
                    job.getRevert().getPausedAtCount() > 0
                        && job.getRevert().getPausedAtMs() <= timeMs
                        && timeMs <= job.getEndedAtMs())
                .findFirst()
                .map(job ->
                    new PriorState(
                        job.getRevert().getPausedAtMs(), job.getRevert().getPausedAtMap())));
  }

  private Future<List<RevertInfo>> list(Principal caller) {
    // Running jobs first, since one may end between the two reads.
    return client
        .all(CatalogKeys.RUNNING_JOBS, JobRecord.parser())
        .compose(running -> JobActions.withEnded(client, running, job -> maySee(caller, job)))
        .map(jobs -> jobs.stream().map(RevertRoutes::info).toList());
  }

  private static boolean maySee(Principal caller, JobRecord job) {
    RevertScope scope = job.getRevert().getScope();
    return RevertJob.reverts(job, caller.tenantId())
        && !scope.hasDeletion()
        && RevertWorks.parts(scope).stream()
            .allMatch(part ->
                caller.data().write().covers(RevertWorks.start(part), RevertWorks.end(part)));
  }

  private static RevertInfo info(JobRecord job) {
    RevertScope scope = job.getRevert().getScope();
    RevertCounts done = job.getRevert().getDone();
    JobInfo info = Job.of(job).info();
    return new RevertInfo(
        info,
        done.getRestored(),
        done.getDeleted(),
        done.getSkipped(),
        Timestamps.orNull(scope.getAsOfMs()),
        scope.hasKept()
            ? Timestamps.of(scope.getKept().getBeforeMs())
            : Positions.of(scope.getTargetMap()).text(),
        Positions.of(scope.getReplacedMap()).text(),
        info.state().equals("failed") ? job.getResult() : null);
  }
}
