package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseLeasesResponse;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LeaseTimeToLiveRequest;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.lease.LeaseOperations;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.model.lease.LeaseShards;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/** etcd's {@code Lease} service, on the tenant's leases of the native API. */
record LeaseService(TenantStore store, LeaseOperations leases, DataPlane plane) {
  private static final long MIN_TTL_SECONDS = 2;
  private static final int MAX_RENEWALS_IN_FLIGHT = 256;
  private static final int ENDING_POLL_MS = 20;

  void bind(List<Endpoint<?>> all) {
    Endpoint.Service lease = new Endpoint.Service("etcdserverpb.Lease", RouteClass.LEASE, all);
    lease.unary("LeaseGrant lease/grant", LeaseGrantRequest.getDefaultInstance(), this::grant);
    lease.unary(
        "LeaseRevoke lease/revoke kv/lease/revoke",
        LeaseRequest.getDefaultInstance(),
        this::revoke);
    lease.add(
        "LeaseKeepAlive lease/keepalive",
        LeaseRequest.getDefaultInstance(),
        Endpoint.Shape.EXCHANGE,
        Renewals::new);
    lease.unary(
        "LeaseTimeToLive lease/timetolive kv/lease/timetolive",
        LeaseTimeToLiveRequest.getDefaultInstance(),
        this::timeToLive);
    lease.unary(
        "LeaseLeases lease/leases kv/lease/leases", EmptyRequest.getDefaultInstance(), this::list);
  }

  Future<LeaseResponse> grant(EtcdCall call, LeaseGrantRequest request) {
    var _ = call.require(Permission.DATA_WRITE);
    long seconds = Math.max(MIN_TTL_SECONDS, request.getTTL());
    if (seconds > Limits.MAX_TTL_MS / 1_000) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    LeaseGrant grant = new LeaseGrant(seconds * 1_000, request.getID(), null);
    return store
        .retried(
            call.tenantId(),
            deadline -> leases.grant(RequestKey.of(call.principal(), ""), grant, deadline))
        .compose(id -> afterWrite(response(call, id, seconds)));
  }

  /** The errors of a read promise that nothing was applied, which is wrong after a write. */
  private static <T> Future<T> afterWrite(Future<T> read) {
    return read.recover(failure ->
        failure instanceof QuorateException
            ? EtcdError.TIMEOUT.failure()
            : Future.failedFuture(failure));
  }

  private Future<LeaseResponse> response(EtcdCall call, long id, long seconds) {
    return store
        .revision(call.tenantId())
        .map(now ->
            LeaseResponse.newBuilder()
                .setHeader(call.header(now))
                .setID(id)
                .setTTL(seconds)
                .build());
  }

  /** Fails with LEASE_NOT_FOUND for an id that no lease can have. */
  private static Future<?> requirePossible(long id) {
    return id > 0 ? Future.succeededFuture() : Future.failedFuture(LeaseShards.notFound(id));
  }

  private Future<?> requireRights(EtcdCall call, long id) {
    Principal caller = call.require(Permission.DATA_WRITE);
    return requirePossible(id)
        .compose(possible -> leases.requireRights(caller, id, plane.deadline()));
  }

  private Future<HeaderResponse> revoke(EtcdCall call, LeaseRequest request) {
    RequestKey unnamed = RequestKey.of(call.principal(), "");
    long id = LeaseIds.ofEtcd(request.getID());
    return requireRights(call, id)
        .compose(
            may -> store.retried(call.tenantId(), deadline -> leases.revoke(unnamed, id, deadline)))
        .compose(deleted ->
            deleted < Limits.MAX_DELETE_STEP
                ? Future.succeededFuture()
                : afterWrite(untilEnded(call, id)))
        .compose(ended -> afterWrite(store.revision(call.tenantId())))
        .map(call::response);
  }

  /** Waits for the further steps in which the group deletes the keys of a large lease. */
  private Future<Void> untilEnded(EtcdCall call, long id) {
    return Loops.whileTrue(() ->
        call.responses().isOver()
            ? EtcdError.STOPPED.failure()
            : store.after(ENDING_POLL_MS).compose(due -> store.isEnding(call.tenantId(), id)));
  }

  private Future<LeaseResponse> renew(EtcdCall call, long requestedId) {
    long id = LeaseIds.ofEtcd(requestedId);
    return requireRights(call, id)
        .compose(may ->
            store.retried(
                call.tenantId(), deadline -> leases.keepAlive(call.tenantId(), id, deadline)))
        .recover(Problems.on(ErrorCode.LEASE_NOT_FOUND, Future.succeededFuture(0L)))
        .compose(ttlMs -> response(call, requestedId, ttlMs / 1_000));
  }

  /** One stream of renewals. They run concurrently, and their responses keep their order. */
  private final class Renewals implements Function<LeaseRequest, Future<?>>, Endpoint.Ending {
    private final EtcdCall call;
    private Future<?> responded = Future.succeededFuture();
    private int inFlight;

    Renewals(EtcdCall call) {
      this.call = call;
    }

    @Override
    public Future<?> apply(LeaseRequest request) {
      Future<LeaseResponse> renewed = renew(call, request.getID());
      inFlight++;
      responded = responded.compose(before -> renewed).compose(call.responses()::send);
      responded.onComplete(sent -> inFlight--, call.responses()::fail);
      return inFlight < MAX_RENEWALS_IN_FLIGHT ? Future.succeededFuture() : responded;
    }

    @Override
    public void requestsEnded() {
      responded.onSuccess(all -> call.responses().end());
    }
  }

  private Future<LeaseTimeToLiveResponse> timeToLive(
      EtcdCall call, LeaseTimeToLiveRequest request) {
    Principal caller = call.require(Permission.DATA_USE);
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder().setID(request.getID());
    return requirePossible(request.getID())
        .compose(possible -> Loops.whileTrue(() -> nextKeys(call, caller, request, response)))
        .map(response)
        .recover(
            Problems.handling(
                ErrorCode.LEASE_NOT_FOUND,
                gone -> Future.succeededFuture(response.setTTL(-1).clearGrantedTTL().clearKeys())))
        .compose(read -> store.revision(call.tenantId()))
        .map(now -> response.setHeader(call.header(now)).build());
  }

  /** Reads the lease with the next page of its keys, and returns whether more follow. */
  private Future<Boolean> nextKeys(
      EtcdCall call,
      Principal caller,
      LeaseTimeToLiveRequest request,
      LeaseTimeToLiveResponse.Builder response) {
    int known = response.getKeysCount();
    LeaseKey after =
        known == 0 ? LeaseKey.FIRST : new LeaseKey(0, response.getKeys(known - 1).toByteArray());
    int keys = request.getKeys() ? Limits.MAX_LEASE_PAGE : 0;
    long id = LeaseIds.ofEtcd(request.getID());
    return store
        .read(
            ReadResult.LeaseFound.class,
            call.tenantId(),
            epoch -> new ReadOperation.Lease(call.tenantId(), 0, epoch, id, keys, after))
        .map(found -> {
          response
              .setTTL(found.lease().remainingMs() / 1_000)
              .setGrantedTTL(found.lease().ttlMs() / 1_000);
          call.hold(found.keys().stream().mapToLong(key -> key.key().length).sum());
          for (LeaseKey key : found.keys()) {
            Authorizer.requireRead(caller, key.key());
            response.addKeys(Messages.wrap(key.key()));
          }
          return found.more() && !found.keys().isEmpty();
        });
  }

  private Future<LeaseLeasesResponse> list(EtcdCall call, EmptyRequest unused) {
    Authorizer.requireRead(call.principal(), new byte[0], new byte[0]);
    LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
    return Loops.whileTrue(() -> nextLeases(call.tenantId(), response))
        .compose(read -> store.revision(call.tenantId()))
        .map(now -> response.setHeader(call.header(now)).build());
  }

  private Future<Boolean> nextLeases(int tenantId, LeaseLeasesResponse.Builder response) {
    int known = response.getLeasesCount();
    long after = known == 0 ? 0 : response.getLeases(known - 1).getID();
    return store
        .read(
            ReadResult.LeasePage.class,
            tenantId,
            epoch -> new ReadOperation.Leases(tenantId, 0, epoch, after, Limits.MAX_LEASE_PAGE))
        .map(page -> {
          page.leases()
              .forEach(lease ->
                  response.addLeases(
                      LeaseLeasesResponse.Status.newBuilder().setID(lease.leaseId())));
          return page.more() && !page.leases().isEmpty();
        });
  }
}
