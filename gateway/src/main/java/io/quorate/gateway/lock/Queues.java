package io.quorate.gateway.lock;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.kv.Lifetimes;
import io.quorate.gateway.lease.LeaseOperations;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.QueueKind;
import io.quorate.gateway.watch.NextChange;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.KeyOperation;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.Queue.Standing;
import io.quorate.proto.queue.QueueName;
import io.quorate.proto.time.OnDemandTimer;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locks and elections of one event loop: the operations on their queues, and the calls that long
 * poll for their turn. A queue's whole state is in its keys, so nothing here outlives a call. On
 * its event loop only.
 */
public final class Queues {
  /** Limit on one tenant's acquisitions in flight on an event loop; most of them are waiting. */
  static final int MAX_TENANT_CLAIMS = 5_000;

  /** Waiters that a response lists; the others are only counted. */
  private static final int MAX_SHOWN = 1_000;

  private static final int TICK_MS = 50;

  private static final ChangeFilter DELETIONS = new ChangeFilter(false, true, false);

  private final DataPlane plane;
  private final LeaseOperations leases;
  private final WatchHub hub;
  private final LongSupplier random;
  private final GatewayMetrics metrics;
  private final long maxWaitMs;
  private final QueueReader reader;
  private final OnDemandTimer ticks;
  private final Set<LockAcquisition> claims = new LinkedHashSet<>();
  private final Map<Integer, Integer> claimsOf = new HashMap<>();
  private boolean closed;

  /**
   * Creates the instance for one event loop.
   *
   * @param random source of unpredictable numbers
   * @param idleMs the gateway's idle timeout for connections
   */
  public Queues(
      DataPlane plane,
      LeaseOperations leases,
      WatchHub hub,
      LongSupplier random,
      GatewayMetrics metrics,
      long idleMs) {
    this.plane = plane;
    this.leases = leases;
    this.hub = hub;
    this.random = random;
    this.metrics = metrics;
    this.maxWaitMs = Lifetimes.maxWaitMs(idleMs);
    this.reader = new QueueReader(plane.dispatcher());
    this.ticks =
        new OnDemandTimer(
            next -> dispatcher().timer().schedule(TICK_MS, next),
            () -> !claims.isEmpty(),
            this::tick);
  }

  private void tick() {
    long now = plane.nanoTime();
    for (LockAcquisition claim : claims.toArray(new LockAcquisition[0])) {
      claim.tick(now);
    }
  }

  /** Longest wait of one call; to wait longer, a client retries under the same lease. */
  long maxWaitMs() {
    return maxWaitMs;
  }

  /**
   * Enqueues the caller and waits until it is first, if it may use the lease.
   *
   * @param still reauthenticates the caller
   */
  Future<LockAcquisition> claim(
      Principal caller, AcquireOptions options, Supplier<Principal> still) {
    Future<Void> may =
        options.isOwnLease()
            ? Future.succeededFuture()
            : leases.requireRights(caller, options.leaseId(), plane.deadline());
    Runnable access =
        () -> {
          Authorizer.requireTurn(still.get(), options.name());
          dispatcher().routing().table().requireServed(options.tenantId());
        };
    return may.map(granted -> claim(options, access));
  }

  private LockAcquisition claim(AcquireOptions options, Runnable access) {
    if (closed) {
      throw ErrorCode.UNAVAILABLE.error("this gateway is shutting down; retry at another one");
    }
    if (claimsOf.getOrDefault(options.tenantId(), 0) >= MAX_TENANT_CLAIMS) {
      metrics.queueRefused(QueueKind.TURN);
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "too many calls are waiting for locks and elections; retry later");
    }
    LockAcquisition claim = new LockAcquisition(options, this, access);
    claims.add(claim);
    ticks.arm();
    metrics.queued(QueueKind.TURN, 1);
    claimsOf.merge(options.tenantId(), 1, Integer::sum);
    claim.start();
    return claim;
  }

  void forget(LockAcquisition claim) {
    if (claims.remove(claim)) {
      metrics.queued(QueueKind.TURN, -1);
      claimsOf.computeIfPresent(
          claim.options().tenantId(), (id, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Removes a lease's entry from the queue, whether it is the holder or a waiter. */
  Future<Void> leave(RequestKey requestKey, QueueName name, long leaseId) {
    return dispatcher()
        .write(
            requestKey.only(),
            new KeyOperation.Delete(name.key(leaseId), Condition.ALWAYS),
            plane.deadline())
        .map(outcome -> {
          if (Refusals.expect(Outcome.Deleted.class, outcome).count() == 0) {
            throw HeldException.absent(name.kind(), leaseId);
          }
          return null;
        });
  }

  /**
   * Updates the leader's value. A leader stays leader until its key is deleted, so the write only
   * checks that the key is still the one that was read as first.
   *
   * @return the leader's entry and its new mod revision
   */
  Future<Leadership> proclaim(RequestKey requestKey, QueueName name, long leaseId, byte[] value) {
    return read(requestKey.tenantId(), name)
        .compose(snapshot -> {
          Standing standing = snapshot.queue().standing(leaseId);
          if (standing instanceof Standing.Waits waits) {
            throw new HeldException(name.kind(), waits.holder(), waits.ahead());
          } else if (standing instanceof Standing.Holds holds) {
            return rewrite(requestKey, name, holds.own(), value);
          }
          throw HeldException.absent(name.kind(), leaseId);
        });
  }

  private Future<Leadership> rewrite(
      RequestKey requestKey, QueueName name, Candidate own, byte[] value) {
    Compare isSameKey =
        new Compare.OfNumber(
            own.key(), Compare.Field.CREATE_REVISION, Compare.Relation.EQUAL, own.fencingToken());
    TxnStep put = new TxnStep.Put(own.key(), value, Lifetime.ofLease(own.leaseId()));
    Txn txn = new Txn(List.of(isSameKey), List.of(put), List.of());
    return dispatcher()
        .transact(requestKey.only(), txn, plane.deadline())
        .map(outcome -> {
          if (!(outcome instanceof Outcome.Committed committed)) {
            throw refusal(outcome, own.leaseId());
          }
          if (!committed.succeeded()) {
            throw HeldException.absent(name.kind(), own.leaseId());
          }
          return new Leadership(own, committed.revision());
        });
  }

  /** A leader whose key was written at that revision. */
  record Leadership(Candidate place, long modRevision) {}

  /**
   * An election as of one revision.
   *
   * @param leader with its value; null when there is none
   */
  record Led(@Nullable Candidate leader, int candidates) {}

  /** Reads a lock's holder and waiters, if the caller may. */
  Future<List<Candidate>> places(Principal caller, QueueName name) {
    Authorizer.requireRead(caller, name);
    return read(caller.tenantId(), name).map(snapshot -> snapshot.queue().places());
  }

  /** The places behind the holder that a response lists. */
  static Stream<Candidate> waiters(List<Candidate> places) {
    return places.stream().skip(1).limit(MAX_SHOWN);
  }

  /** Reads an election's leader and its value, if the caller may. */
  Future<Led> leader(Principal caller, QueueName name) {
    Authorizer.requireRead(caller, name);
    int tenantId = caller.tenantId();
    return read(tenantId, name)
        .compose(snapshot -> {
          int count = snapshot.queue().places().size();
          Candidate first = snapshot.queue().holder();
          if (first == null) {
            return Future.succeededFuture(new Led(null, 0));
          }
          return withValue(tenantId, first, snapshot.revision())
              .map(leader -> new Led(leader, count));
        });
  }

  /** Reads the value that a queue entry had at a revision. */
  Future<Candidate> withValue(int tenantId, Candidate place, long revision) {
    return dispatcher()
        .get(tenantId, place.key(), revision, false, false, plane.deadline())
        .map(result -> Refusals.expect(ReadResult.Found.class, result))
        .map(found -> new Candidate(place.leaseId(), found.entry()));
  }

  /** Waits for a key's deletion after a revision. The caller checks its own rights meanwhile. */
  NextChange awaitDeletion(int tenantId, byte[] key, long revision, Runnable heartbeat) {
    return NextChange.await(
        hub, WatchedKeys.ofKey(tenantId, key, DELETIONS), revision, () -> {}, heartbeat);
  }

  /** Maps a group's rejection of a write under a lease to an error. */
  static QuorateException refusal(Outcome outcome, long leaseId) {
    QuorateException error = Refusals.of(outcome);
    return error.code() == ErrorCode.LEASE_NOT_FOUND
        ? ErrorCode.LEASE_NOT_FOUND.error(
            "there is no lease "
                + leaseId
                + ", or it is scoped to a different shard than this lock or election")
        : error;
  }

  Future<QueueReader.Snapshot> read(int tenantId, QueueName name) {
    return reader.read(tenantId, name, plane.deadline());
  }

  Future<Long> revoke(int tenantId, long leaseId) {
    String nonce = Long.toHexString(random.getAsLong()) + Long.toHexString(random.getAsLong());
    return leases.revoke(new RequestKey(tenantId, null, nonce), leaseId, plane.deadline());
  }

  /** Returns an origin with a random request id, so that this gateway can resend the write. */
  WriteOrigin once(RequestKey of) {
    return new WriteOrigin(
        of.tenantId(), of.author(), new RequestId(random.getAsLong(), random.getAsLong()));
  }

  DataPlane plane() {
    return plane;
  }

  Dispatcher dispatcher() {
    return plane.dispatcher();
  }

  LeaseOperations leases() {
    return leases;
  }

  WatchHub hub() {
    return hub;
  }

  /** Fails all waiting calls on shutdown, so that their clients retry at another gateway. */
  public void close() {
    closed = true;
    List.copyOf(claims).forEach(LockAcquisition::close);
  }
}
