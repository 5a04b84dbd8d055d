package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.lease.LeaseOperations;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.kv.KeyOperation;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.system.simulation.SerialModel.Request;
import io.quorate.system.workload.history.Result;
import io.vertx.core.AsyncResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A client's transactions, and its single operations on their keys. The {@link SerialModel} checks
 * the responses. Transactions with a request id are retried after failures, and again much later.
 */
final class TransactionCalls {
  private static final int ATTEMPTS = 3;

  private final SimulatedClient client;
  private final World world;
  private final SerialModel serial;
  private final RandomTxns txns;
  private final List<Sent> repeatable = new ArrayList<>();

  /** A request, and the epoch of its tenant's routes when it was first sent. */
  private record Sent(Request request, WriteOrigin origin, long epoch) {}

  TransactionCalls(SimulatedClient client) {
    this.client = client;
    this.world = client.world();
    this.serial = client.cluster().serial();
    this.txns = new RandomTxns(client);
  }

  void start() {
    switch (world.below(changesTtls() ? 28 : 24)) {
      case 0, 1, 2, 3 -> run(txns.transfer());
      case 4 -> run(txns.gets());
      case 5 -> run(txns.rangeRead());
      case 6, 7, 8 ->
          run(
              txns.readOfAll(RandomTxns.ITEMS),
              read -> run(txns.guardedPut((StepResult.Rows) read.results().get(0))));
      case 9 -> run(txns.deletion());
      case 10 -> run(txns.expiringPuts(), this::readAtExpiry);
      case 11 -> putWithLease();
      case 12, 13, 14 -> duringCommit(1, () -> write(txns.key(RandomTxns.ITEMS)));
      case 15, 16, 17 -> duringCommit(2, () -> get(lockedOrAnyKey()));
      case 18, 19 -> duringCommit(world.below(3), new PagedScan(client, scannedPrefix())::start);
      case 20 -> duringCommit(2, new PagedScan(client, scannedPrefix())::startInThePast);
      case 21 -> new ExpiryCalls(client).start();
      case 24, 25, 26, 27 ->
          run(
              txns.readOfAll(ExpiryCalls.PREFIX),
              read -> run(txns.ttlChanges((StepResult.Rows) read.results().get(0))));
      default -> retryEarlier();
    }
  }

  /** Changes of TTLs put off the expiries that other cases need, so most runs have none. */
  private boolean changesTtls() {
    return client.cluster().mistake() == Mistake.NONE && Math.floorMod(world.seed(), 3) == 2;
  }

  /** Commits are short, so an operation waits a little until so many groups have an open one. */
  private void duringCommit(int groups, Runnable operation) {
    duringCommit(groups, operation, 30);
  }

  private void duringCommit(int groups, Runnable operation, int patienceMs) {
    if (patienceMs == 0
        || models().filter(model -> model.has(client.tenantId())).count() >= groups) {
      operation.run();
    } else {
      client
          .process()
          .after(MS, "waits for a commit", () -> duringCommit(groups, operation, patienceMs - 1));
    }
  }

  private Stream<ReferenceCommits> models() {
    return client.cluster().groupIds().stream()
        .map(id -> client.cluster().reference(id).state().commits);
  }

  private String lockedOrAnyKey() {
    List<String> keys =
        Stream.generate(() -> txns.key(world.chance(600) ? RandomTxns.ACCOUNTS : RandomTxns.ITEMS))
            .limit(8)
            .toList();
    return keys.stream()
        .filter(key ->
            models()
                .anyMatch(model ->
                    model.blocks(client.tenantId(), List.of(ReferenceLock.onKey(key, false)))))
        .findFirst()
        .orElse(keys.get(0));
  }

  private String scannedPrefix() {
    return List.of("", RandomTxns.ACCOUNTS, RandomTxns.ITEMS).get(world.below(3));
  }

  /** Runs a transfer that must commit, because the faults have ended. */
  Request transferPatiently() {
    Request request = serial.submit(client.tenantId(), txns.transfer());
    send(
        new Sent(request, withId(request), epoch()),
        10,
        () -> 10_000 * MS,
        committed -> {},
        () -> {});
    return request;
  }

  private void run(Txn txn) {
    run(txn, committed -> client.next());
  }

  private void run(Txn txn, Consumer<Outcome.Committed> then) {
    Request request = serial.submit(client.tenantId(), txn);
    boolean hasId = world.chance(600);
    Sent sent =
        new Sent(request, hasId ? withId(request) : WriteOrigin.of(client.tenantId()), epoch());
    if (hasId) {
      repeatable.add(sent);
    }
    send(sent, hasId ? ATTEMPTS : 1, client::timeoutNanos, then, client::next);
  }

  private WriteOrigin withId(Request request) {
    return new WriteOrigin(
        client.tenantId(), null, RequestId.of(client.tenantId(), request.name, 0));
  }

  private long epoch() {
    return client.cluster().catalog().newest().tenant(client.tenantId()).epoch();
  }

  private void retryEarlier() {
    if (repeatable.isEmpty()) {
      run(txns.transfer());
      return;
    }
    Sent sent = repeatable.get(world.below(repeatable.size()));
    boolean isAfterMove = sent.request().isCommitted() && sent.epoch() != epoch();
    send(
        sent,
        1,
        client::timeoutNanos,
        committed -> {
          if (isAfterMove) {
            world.count(Coverage.RETRY_AFTER_MOVE);
          }
          client.next();
        },
        client::next);
  }

  private void send(
      Sent sent,
      int attempts,
      LongSupplier timeoutNanos,
      Consumer<Outcome.Committed> committed,
      Runnable failed) {
    Request request = sent.request();
    Runnable again =
        attempts == 1
            ? failed
            : () ->
                client
                    .process()
                    .after(
                        world.between(0, 60 * MS),
                        "retries",
                        () -> send(sent, attempts - 1, timeoutNanos, committed, failed));
    SimulatedGateway gateway = client.gateway();
    long timeout = timeoutNanos.getAsLong();
    boolean mayHaveBeenApplied = request.mayBeApplied;
    request.mayBeApplied = true;
    CallWatch watch =
        new CallWatch(world, client.process(), gateway, "txn " + request.name, timeout, again);
    gateway
        .dispatcher()
        .transact(sent.origin(), request.txn, world.nowNanos() + timeout)
        .onComplete(response ->
            watch.answered(
                response,
                it -> {
                  if (it.result() instanceof Outcome.Committed outcome) {
                    world.note(
                        client.process().id(), "committed", request.name, outcome.transactionId());
                    serial.judge(request, outcome);
                    committed.accept(outcome);
                  } else if (it.result() instanceof Outcome.StepRefused refused) {
                    judge(request, refused);
                    request.mayBeApplied = mayHaveBeenApplied;
                    failed.run();
                  } else {
                    request.mayBeApplied = isUnknown(request, it) || mayHaveBeenApplied;
                    again.run();
                  }
                }));
  }

  private void judge(Request request, Outcome.StepRefused refused) {
    TxnStep step = request.txn.branch(refused.succeeded()).get(refused.step());
    if (step instanceof TxnStep.Expire) {
      world.count(Coverage.TTL_OF_ABSENT_KEY);
    }
    world.require(
        refused.code() == ReferenceTxn.errorOf(step)
            && (step instanceof TxnStep.Expire || step.newLifetime().leaseId() != 0),
        Invariant.STRICTLY_SERIALIZABLE,
        () -> request + " got " + refused);
    world.require(
        !request.isCommitted(),
        Invariant.OUTCOME_UNKNOWN_IS_HONEST,
        () -> "the committed " + request + " got " + refused);
  }

  private boolean isUnknown(Request request, AsyncResult<Outcome> failed) {
    Result result =
        failed.succeeded()
            ? ClientResults.of(failed.result())
            : ClientResults.of(world, failed.cause());
    ErrorCode code =
        failed.result() instanceof Outcome.Refused refused
            ? refused.code()
            : Problems.codeOf(failed.cause());
    world.note(client.process().id(), "failed", request.name + " " + result, 0);
    world.require(
        code.retryable() || code == ErrorCode.OUTCOME_UNKNOWN,
        Invariant.NOTHING_ELSE_IS_THROWN,
        () -> request + " got " + result);
    return result instanceof Result.Unknown;
  }

  /** Sometimes locks the keys of a transaction just before their TTL ends. */
  private void readAtExpiry(Outcome.Committed puts) {
    if (puts.succeeded() && world.chance(500)) {
      Txn read = txns.readOfAll(ExpiryCalls.PREFIX);
      client.process().after(world.between(980 * MS, 998 * MS), "locks", () -> run(read));
    } else {
      client.next();
    }
  }

  /** Grants a lease in all groups, and attaches keys to it. A revocation may race with that. */
  private void putWithLease() {
    int tenantId = client.tenantId();
    long leaseId = world.between(10, RetriedRequests.FIRST_LEASE - 1);
    Txn puts = txns.leasedPuts(leaseId);
    SimulatedGateway gateway = client.gateway();
    Dispatcher dispatcher = gateway.dispatcher();
    long deadline = world.nowNanos() + client.timeoutNanos();
    var _ =
        new LeaseOperations(dispatcher, () -> 0)
            .grant(
                new RequestKey(tenantId, null, client.value()),
                new LeaseGrant(1_000, leaseId, null),
                deadline);
    client.process().after(world.between(5 * MS, 20 * MS), "uses its lease", () -> run(puts));
    if (world.chance(600)) {
      Operation revoke =
          new Operation.RevokeLease(tenantId, world.below(Catalog.SHARDS), 0, leaseId);
      gateway
          .process()
          .after(
              world.between(10 * MS, 25 * MS),
              "revokes",
              () -> {
                var _ = dispatcher.write(WriteOrigin.of(tenantId), revoke, deadline);
              });
    }
  }

  private void write(String key) {
    KeyOperation.Write write =
        world.chance(500)
            ? new KeyOperation.Delete(SimulatedKeys.bytes(key), Condition.ALWAYS)
            : new KeyOperation.Put(
                SimulatedKeys.bytes(key),
                SimulatedKeys.bytes(client.value()),
                Condition.ALWAYS,
                Lifetime.FOREVER);
    client.call(
        "write of an item",
        (gateway, deadline) -> gateway.dispatcher().write(client.origin(), write, deadline),
        outcome -> {});
  }

  private void get(String key) {
    long called = world.nowNanos();
    client.call(
        "get of " + key,
        (gateway, deadline) ->
            gateway
                .dispatcher()
                .get(client.tenantId(), SimulatedKeys.bytes(key), 0, false, false, deadline),
        result -> {
          if (result instanceof ReadResult.Found found) {
            serial.judgeGet(
                client.tenantId(), key, ReferenceState.text(found.entry().value()), called);
          } else if (result instanceof ReadResult.Absent) {
            serial.judgeGet(client.tenantId(), key, null, called);
          }
        });
  }
}
