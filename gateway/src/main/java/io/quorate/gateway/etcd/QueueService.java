package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.CampaignRequest;
import io.quorate.etcd.v3.CampaignResponse;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.LeaderKey;
import io.quorate.etcd.v3.LeaderRequest;
import io.quorate.etcd.v3.LeaderResponse;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LockRequest;
import io.quorate.etcd.v3.LockResponse;
import io.quorate.etcd.v3.ProclaimRequest;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.ResignRequest;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.UnlockRequest;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.watch.NextChange;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.model.access.Authorizer;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.RangeQuery;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's {@code Lock} and {@code Election} services. Each waiter has the key {@code name/LEASE},
 * and the oldest key holds the lock or leads. Clients that queue by themselves use the same keys,
 * so they exclude those that call these services.
 */
record QueueService(
    KeyService kv, Ranges ranges, LeaseService leases, WatchHub hub, RenumberedKeys renumbered) {
  private static final Logger log = LoggerFactory.getLogger(QueueService.class);

  /** The TTL of the lease that a request without one gets. */
  private static final long DEFAULT_TTL_SECONDS = 60;

  private static final ChangeFilter DELETIONS = new ChangeFilter(false, true, false);

  void bind(List<Endpoint<?>> all) {
    Endpoint.Service lock = new Endpoint.Service("v3lockpb.Lock", RouteClass.LOCK, all);
    lock.single(
        "Lock lock/lock", LockRequest.getDefaultInstance(), Endpoint.Shape.WAITING, this::lock);
    lock.unary("Unlock lock/unlock", UnlockRequest.getDefaultInstance(), this::unlock);
    Endpoint.Service election =
        new Endpoint.Service("v3electionpb.Election", RouteClass.ELECTION, all);
    election.single(
        "Campaign election/campaign",
        CampaignRequest.getDefaultInstance(),
        Endpoint.Shape.WAITING,
        this::campaign);
    election.unary(
        "Proclaim election/proclaim", ProclaimRequest.getDefaultInstance(), this::proclaim);
    election.unary("Leader election/leader", LeaderRequest.getDefaultInstance(), this::leader);
    election.add(
        "Observe election/observe",
        LeaderRequest.getDefaultInstance(),
        Endpoint.Shape.RESPONSES,
        call -> new Observer(call)::start);
    election.unary("Resign election/resign", ResignRequest.getDefaultInstance(), this::resign);
  }

  private Future<LockResponse> lock(EtcdCall call, LockRequest request) {
    return campaign(
            call,
            CampaignRequest.newBuilder()
                .setName(request.getName())
                .setLease(request.getLease())
                .build())
        .map(won ->
            LockResponse.newBuilder()
                .setHeader(won.getHeader())
                .setKey(won.getLeader().getKey())
                .build());
  }

  private Future<HeaderResponse> unlock(EtcdCall call, UnlockRequest request) {
    return kv.delete(call, DeleteRangeRequest.newBuilder().setKey(request.getKey()).build())
        .map(deleted -> call.response(deleted.getHeader().getRevision()));
  }

  private static KeyRange queue(ByteString name) {
    return KeyRange.ofPrefix(Keys.check(name.concat(ByteString.copyFromUtf8("/")).toByteArray()));
  }

  private Future<CampaignResponse> campaign(EtcdCall call, CampaignRequest request) {
    KeyRange queue = queue(request.getName());
    Authorizer.requireRead(call.principal(), queue.start(), queue.end());
    Future<Long> lease =
        request.getLease() != 0
            ? Future.succeededFuture(request.getLease())
            : leases
                .grant(call, LeaseGrantRequest.newBuilder().setTTL(DEFAULT_TTL_SECONDS).build())
                .map(LeaseResponse::getID);
    return lease
        .compose(id ->
            enter(
                call,
                request,
                Messages.wrap(queue.start()).concat(ByteString.copyFromUtf8(Long.toHexString(id))),
                id))
        .compose(own -> awaitTurn(call, queue, own).onFailure(failure -> leave(call, own)));
  }

  /**
   * Creates the caller's key. A key that exists keeps its place, and gets the value if that
   * differs.
   */
  private Future<LeaderKey> enter(
      EtcdCall call, CampaignRequest request, ByteString key, long lease) {
    RequestOp put = put(key, request.getValue(), lease);
    TxnCompare differs =
        TxnCompare.newBuilder()
            .setKey(key)
            .setTarget(TxnCompare.Target.VALUE)
            .setResult(TxnCompare.Result.NOT_EQUAL)
            .setValue(request.getValue())
            .build();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(createdAt(key, 0))
            .addSuccess(put)
            .addFailure(
                RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder().setKey(key).setKeysOnly(true)))
            .addFailure(
                RequestOp.newBuilder()
                    .setRequestTxn(TxnRequest.newBuilder().addCompare(differs).addSuccess(put)))
            .build();
    return kv.txn(call, txn)
        .map(done ->
            done.getSucceeded()
                ? done.getHeader().getRevision()
                : done.getResponses(0).getResponseRange().getKvs(0).getCreateRevision())
        .map(created ->
            LeaderKey.newBuilder()
                .setName(request.getName())
                .setKey(key)
                .setRev(created)
                .setLease(lease)
                .build());
  }

  private static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  private static TxnCompare createdAt(ByteString key, long revision) {
    return TxnCompare.newBuilder()
        .setKey(key)
        .setTarget(TxnCompare.Target.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  /**
   * Waits for each older key to be deleted. The response has the revision at which none is left.
   */
  private Future<CampaignResponse> awaitTurn(EtcdCall call, KeyRange queue, LeaderKey own) {
    CampaignResponse.Builder turn = CampaignResponse.newBuilder().setLeader(own);
    return Loops.whileTrue(() ->
            ranges
                .read(call, lastTwo(queue, turn.getLeader().getRev()), 0)
                .compose(found -> awaitPredecessor(call, found, turn)))
        .map(done -> turn.build());
  }

  private static RangeQuery lastTwo(KeyRange queue, long upToRevision) {
    return new RangeQuery(
        queue.start(),
        queue.end(),
        2,
        true,
        RangeQuery.Order.CREATE_REVISION,
        true,
        RangeQuery.Bounds.ALL,
        new RangeQuery.Bounds(0, upToRevision));
  }

  /** Updates the response, and returns whether the queue must be read again. */
  private Future<Boolean> awaitPredecessor(
      EtcdCall call, Ranges.Found found, CampaignResponse.Builder turn) {
    List<Entry> keys = found.rows().entries();
    call.release();
    turn.setHeader(call.header(found.revision()));
    if (keys.isEmpty() || keys.get(0).createRevision() != turn.getLeader().getRev()) {
      return renumbered
          .find(call, turn.getLeader())
          .map(current -> {
            turn.setLeader(
                current.orElseThrow(
                    () -> new EtcdException(GrpcStatus.UNKNOWN, "mutex: session is expired")));
            return true;
          });
    } else if (keys.size() == 1) {
      return call.responses().isOver()
          ? EtcdError.STOPPED.failure()
          : Future.succeededFuture(false);
    }
    WatchedKeys before = WatchedKeys.ofKey(call.tenantId(), keys.get(1).key(), DELETIONS);
    return nextChange(call, before, found.revision()).map(true);
  }

  /** As {@link NextChange#revision}, but it fails when the call is over. */
  private Future<Long> nextChange(EtcdCall call, WatchedKeys keys, long after) {
    NextChange wait =
        NextChange.await(
            hub,
            keys,
            after,
            () -> Authorizer.requireRead(call.principal(), keys.start(), keys.end()),
            () -> {});
    Runnable abort = () -> wait.fail(EtcdError.STOPPED.exception());
    call.responses().whenOver(abort);
    return wait.revision().andThen(_ -> call.responses().cancel(abort));
  }

  /** Removes the key of a caller that has stopped waiting, so that it does not block others. */
  private void leave(EtcdCall call, LeaderKey own) {
    Future.succeededFuture()
        .compose(now -> resign(call, ResignRequest.newBuilder().setLeader(own).build()))
        .onFailure(failure ->
            log.info(
                "key of a waiter not deleted, it expires with its lease error={}",
                failure.getMessage()));
  }

  /**
   * Applies an operation if the leader's key exists, also under the revision that a recovery gave
   * it.
   *
   * @param findRenumbered is called if the key does not have the revision that the client knows
   */
  private Future<TxnResponse> ifHeld(
      EtcdCall call,
      boolean hasLeader,
      LeaderKey leader,
      RequestOp operation,
      Supplier<Future<Optional<LeaderKey>>> findRenumbered) {
    if (!hasLeader) {
      throw new EtcdException(GrpcStatus.UNKNOWN, "\"leader\" field must be provided");
    }
    return ifCreatedAt(call, leader, operation)
        .compose(done ->
            done.getSucceeded()
                ? Future.succeededFuture(done)
                : findRenumbered
                    .get()
                    .compose(current ->
                        current.isEmpty()
                            ? Future.succeededFuture(done)
                            : ifCreatedAt(call, current.get(), operation)));
  }

  /** Keeps a key only if it leads, because a recovery can bring back an earlier leader's key. */
  private Future<Optional<LeaderKey>> ifFirst(EtcdCall call, Optional<LeaderKey> key) {
    if (key.isEmpty()) {
      return Future.succeededFuture(key);
    }
    return oldest(call, queue(key.get().getName()), 0)
        .map(found -> found.rows().entries().stream().map(Entry::createRevision).toList())
        .map(first -> key.filter(own -> first.contains(own.getRev())));
  }

  private Future<TxnResponse> ifCreatedAt(EtcdCall call, LeaderKey leader, RequestOp operation) {
    // A create revision of 0 would match an absent key.
    long created = leader.getRev() == 0 ? -1 : leader.getRev();
    return kv.txn(
        call,
        TxnRequest.newBuilder()
            .addCompare(createdAt(leader.getKey(), created))
            .addSuccess(operation)
            .build());
  }

  private Future<HeaderResponse> proclaim(EtcdCall call, ProclaimRequest request) {
    LeaderKey leader = request.getLeader();
    return ifHeld(
            call,
            request.hasLeader(),
            leader,
            put(leader.getKey(), request.getValue(), leader.getLease()),
            () -> renumbered.find(call, leader).compose(current -> ifFirst(call, current)))
        .map(done -> {
          if (!done.getSucceeded()) {
            throw new EtcdException(GrpcStatus.UNKNOWN, "election: not leader");
          }
          return call.response(done.getHeader().getRevision());
        });
  }

  private Future<HeaderResponse> resign(EtcdCall call, ResignRequest request) {
    RequestOp delete =
        RequestOp.newBuilder()
            .setRequestDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(request.getLeader().getKey()))
            .build();
    return ifHeld(
            call,
            request.hasLeader(),
            request.getLeader(),
            delete,
            () -> renumbered.find(call, request.getLeader()))
        .map(done -> call.response(done.getHeader().getRevision()));
  }

  private Future<Ranges.Found> oldest(EtcdCall call, KeyRange queue, long revision) {
    RangeQuery.Bounds all = RangeQuery.Bounds.ALL;
    return ranges.read(
        call,
        new RangeQuery(
            queue.start(),
            queue.end(),
            1,
            false,
            RangeQuery.Order.CREATE_REVISION,
            false,
            all,
            all),
        revision);
  }

  private Future<LeaderResponse> leader(EtcdCall call, LeaderRequest request) {
    return oldest(call, queue(request.getName()), 0)
        .map(found -> {
          if (found.rows().entries().isEmpty()) {
            throw new EtcdException(GrpcStatus.UNKNOWN, "election: no leader");
          }
          return response(call, found.revision(), found.rows().entries().get(0));
        });
  }

  private static LeaderResponse response(EtcdCall call, long revision, Entry leader) {
    return LeaderResponse.newBuilder()
        .setHeader(call.header(revision))
        .setKv(Messages.keyValue(leader))
        .build();
  }

  /**
   * Sends each leader and each of its proclamations, by reading the queue at each of its changes.
   */
  private final class Observer {
    private final EtcdCall call;

    /** The revision to read at next; 0 for the current one. */
    private long revision;

    private @Nullable KeyValue last;

    Observer(EtcdCall call) {
      this.call = call;
    }

    Future<?> start(LeaderRequest request) {
      KeyRange queue = queue(request.getName());
      WatchedKeys keys =
          new WatchedKeys(call.tenantId(), queue.start(), queue.end(), ChangeFilter.ALL);
      return Loops.whileTrue(() ->
          oldest(call, queue, revision)
              .compose(this::send)
              .compose(read -> nextChange(call, keys, read))
              .recover(Problems.on(ErrorCode.REVISION_COMPACTED, Future.succeededFuture(0L)))
              .onSuccess(changed -> revision = changed)
              .map(true));
    }

    /** Sends the leader if it is new, and returns the revision at which it was read. */
    private Future<Long> send(Ranges.Found found) {
      long read = revision == 0 ? found.revision() : revision;
      call.release();
      if (found.rows().entries().isEmpty()) {
        return Future.succeededFuture(read);
      }
      LeaderResponse response = response(call, read, found.rows().entries().get(0));
      KeyValue identity = response.getKv().toBuilder().clearValue().build();
      boolean isNew = !Objects.equals(identity, last);
      last = identity;
      return isNew ? call.responses().send(response).map(read) : Future.succeededFuture(read);
    }
  }
}
