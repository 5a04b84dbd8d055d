package io.quorate.storage.service.api;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.PriorState;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.model.kv.KeyMessages;
import io.quorate.model.kv.TxnMessages;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.Txn;
import io.quorate.runtime.guard.GuardedConnection;
import io.quorate.storage.background.cut.Cuts;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.FrameMeters;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * {@code quorate.v1.Kv}, {@code Watch} and {@code Lease} on a storage node, for services that want
 * to skip the gateway hop. Tokens and checks are the same, but a key whose group this node does not
 * lead is rejected with the leader's address. {@link LocalGroups} has the rule for several groups.
 *
 * <p>The token is verified from the call's headers, before its message is read.
 */
public final class KvService implements Service {
  private static final List<Method<?, ?>> GATEWAY_METHODS =
      List.of(
          PublicMethods.KV_HISTORY,
          PublicMethods.LEASE_LIST,
          PublicMethods.LOCK,
          PublicMethods.UNLOCK,
          PublicMethods.LOCK_GET,
          PublicMethods.LOCK_LIST,
          PublicMethods.CAMPAIGN,
          PublicMethods.PROCLAIM,
          PublicMethods.LEADER,
          PublicMethods.RESIGN,
          PublicMethods.OBSERVE,
          PublicMethods.ELECTION_LIST);

  private final CatalogFeed feed;
  private final Groups groups;
  private final RangeDeletionJournal deletions;
  private final Cuts cuts;
  private final LongSupplier tokenTimeMs;
  private final LongSupplier clusterTimeMs;
  private final Counter calls;
  private final TenantAccounts accounts;

  /**
   * Creates the service.
   *
   * @param cuts takes a consistent cut of some groups for a tenant
   */
  public KvService(
      CatalogFeed feed,
      Groups groups,
      RangeDeletionJournal deletions,
      Cuts cuts,
      LongSupplier tokenTimeMs,
      LongSupplier clusterTimeMs,
      MemoryBudget memory,
      MeterRegistry registry) {
    this.accounts = new TenantAccounts(memory);
    this.feed = feed;
    this.groups = groups;
    this.deletions = deletions;
    this.cuts = cuts;
    this.tokenTimeMs = tokenTimeMs;
    this.clusterTimeMs = clusterTimeMs;
    this.calls = FrameMeters.counter(registry, "direct");
  }

  @Override
  public void bind(GrpcServer server) {
    new Loop(server).bind();
  }

  /** The service for one event loop, with its own token verifier. */
  private final class Loop {
    private final TokenVerifier verifier =
        new TokenVerifier(
            feed::requireUnexpired, () -> tokenTimeMs.getAsLong() / 1_000, check -> {});
    private final GrpcServer server;

    Loop(GrpcServer server) {
      this.server = server;
    }

    void bind() {
      ErrorCode readLate = ErrorCode.DEADLINE_EXCEEDED;
      ErrorCode writeLate = ErrorCode.OUTCOME_UNKNOWN;
      unary(PublicMethods.KV_GET, Permission.DATA_READ, readLate, KvService::get);
      unary(PublicMethods.KV_PUT, Permission.DATA_WRITE, writeLate, KvService::put);
      unary(PublicMethods.KV_DELETE, Permission.DATA_WRITE, writeLate, KvService::delete);
      unary(PublicMethods.KV_EXPIRE, Permission.DATA_WRITE, writeLate, KvService::expire);
      unary(PublicMethods.KV_BATCH, Permission.DATA_USE, writeLate, KvBatch::run);
      unary(PublicMethods.KV_TXN, Permission.DATA_USE, writeLate, KvService.this::txn);
      unary(PublicMethods.LEASE_GRANT, Permission.DATA_WRITE, writeLate, KvLeases::grant);
      unary(PublicMethods.LEASE_REVOKE, Permission.DATA_WRITE, writeLate, KvLeases::revoke);
      unary(PublicMethods.LEASE_TIME_TO_LIVE, Permission.DATA_READ, readLate, KvLeases::timeToLive);
      stream(PublicMethods.LEASE_KEEP_ALIVE, Permission.DATA_WRITE, KvKeepAlive::new);
      stream(
          PublicMethods.KV_SCAN,
          Permission.DATA_READ,
          (session, grpc) -> new KvScan(session, grpc, cuts, clusterTimeMs));
      stream(
          PublicMethods.WATCH,
          Permission.DATA_READ,
          (session, grpc) -> new KvWatch(session, grpc, tokenTimeMs));
      GATEWAY_METHODS.forEach(this::referToGateway);
    }

    private <Q, R> void referToGateway(Method<Q, R> method) {
      GrpcFailure failure =
          GrpcFailure.needsGateway("storage nodes don't serve " + method.fullName());
      InboundCall.serve(
          server, method, ErrorCode.DEADLINE_EXCEEDED, (call, request) -> call.fail(failure));
    }

    private <Q, R> void unary(
        Method<Q, R> method, Permission permission, ErrorCode onDeadline, Body<Q, R> body) {
      authenticated(
          method,
          permission,
          (session, grpc) ->
              InboundCall.accept(
                  grpc,
                  onDeadline,
                  (call, request) -> {
                    call.whenDone(session.memory()::close);
                    body.handle(session, call, request);
                  }));
    }

    private <Q, R> void stream(
        Method<Q, R> method,
        Permission permission,
        BiFunction<KvSession, GrpcServerRequest<Q, R>, KvStream<Q, R>> stream) {
      authenticated(
          method, permission, (session, grpc) -> stream.apply(session, grpc).openStream());
    }

    private <Q, R> void authenticated(
        Method<Q, R> method,
        Permission permission,
        BiConsumer<KvSession, GrpcServerRequest<Q, R>> next) {
      server.callHandler(
          method.server(),
          grpc -> {
            KvSession session;
            try {
              session = session(grpc, permission);
            } catch (RuntimeException e) {
              // Drain the request before failing the call, so that no message is left unread.
              GrpcFailure failure = GrpcFailure.of(e, grpc.fullMethodName());
              grpc.handler(_ -> {});
              grpc.endHandler(end -> failure.end(grpc.response()));
              return;
            }
            next.accept(session, grpc);
          });
    }

    private KvSession session(GrpcServerRequest<?, ?> grpc, Permission permission) {
      calls.increment();
      Supplier<Principal> callerNow = () -> verifier.verify(grpc.headers().get("authorization"));
      Principal caller = callerNow.get();
      GuardedConnection.of(grpc.connection()).authenticated();
      Authorizer.require(caller, permission);
      return session(caller, callerNow, new CallMemory(accounts.of(caller.tenantId())));
    }

    private KvSession session(Principal caller, Supplier<Principal> callerNow, CallMemory charged) {
      CatalogView view = feed.require();
      return new KvSession(
          caller,
          feed.routing(),
          new Leaders(view, groups),
          callerNow,
          charged,
          () -> session(caller, callerNow, charged));
    }
  }

  /** The handler of a unary method, for an authenticated caller. */
  private interface Body<Q, R> {
    void handle(KvSession session, InboundCall<Q, R> call, Q request);
  }

  private static void get(
      KvSession session, InboundCall<GetRequest, GetResponse> call, GetRequest request) {
    ReadOperation.Get get = session.route(Keys.check(request.getKey().toByteArray()), request);
    session.get(get, request.getStale(), call);
  }

  private static void put(
      KvSession session, InboundCall<PutRequest, PutResponse> call, PutRequest request) {
    Operation put = session.route(KeyMessages.operation(request));
    session.write(put, request.getRequestId(), call, KeyMessages::put);
  }

  private static void delete(
      KvSession session, InboundCall<DeleteRequest, DeleteResponse> call, DeleteRequest request) {
    Operation delete = session.route(KeyMessages.operation(request));
    session.write(delete, request.getRequestId(), call, KeyMessages::delete);
  }

  private static void expire(
      KvSession session, InboundCall<ExpireRequest, PutResponse> call, ExpireRequest request) {
    Operation expire = session.route(KeyMessages.operation(request));
    session.write(expire, request.getRequestId(), call, KeyMessages::updated);
  }

  private void txn(
      KvSession session, InboundCall<TxnRequest, TxnResponse> call, TxnRequest request) {
    Txn txn = TxnMessages.read(request);
    Authorizer.require(session.caller(), txn);
    if (txn.leaseIds().findAny().isPresent()) {
      Authorizer.requireAllLeases(session.caller());
    }

    long receivedMs = clusterTimeMs.getAsLong();
    session.write(
        session.routing().transaction(session.tenantId(), session.tenant().shards(), txn),
        request.getRequestId(),
        call,
        outcome -> {
          Outcome.Committed committed = Refusals.committed(outcome);
          deletions.committed(
              () -> KeyEvents.actor(session.caller(), call.remoteAddress()),
              () -> PriorState.ofTransaction(receivedMs, session.tenant(), committed),
              txn,
              committed);
          return TxnMessages.response(committed);
        });
  }
}
