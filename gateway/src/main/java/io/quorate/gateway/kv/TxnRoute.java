package io.quorate.gateway.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.PriorState;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeDigest;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** {@code POST /v1/txn}: an atomic transaction of comparisons and two branches. */
public final class TxnRoute {
  private final DataPlane plane;
  private final RangeDeletionJournal deletions;

  public TxnRoute(DataPlane plane, RangeDeletionJournal deletions) {
    this.plane = plane;
    this.deletions = deletions;
  }

  /**
   * Handles a request.
   *
   * @throws QuorateException if the request is rejected before its body is read
   */
  public void handle(Exchange exchange) {
    plane.post(
        exchange,
        Permission.DATA_USE,
        "a transaction",
        Limits.MAX_REQUEST_BYTES,
        (caller, requestKey, body) -> {
          Txn txn = TxnReader.read(body);
          commit(caller, exchange.request().remoteAddress(), requestKey, txn, plane.deadline())
              .onComplete(done -> respond(exchange, txn, done), exchange::fail);
        });
  }

  /** Authorizes and runs a transaction; fails with the reason if the group rejects it. */
  public Future<Outcome.Committed> commit(
      Principal caller,
      @Nullable SocketAddress remote,
      RequestKey requestKey,
      Txn txn,
      long deadlineNanos) {
    Authorizer.require(caller, txn);
    int tenantId = caller.tenantId();
    if (!plane.hasRoomForValue(tenantId) && needsRoom(txn)) {
      throw DataPlane.noRoom();
    }
    // The rate limit is charged for the longer branch.
    int operations = Math.max(txn.success().size(), txn.failure().size());
    plane.rateLimit().more(tenantId, operations - 1);
    long receivedMs = plane.dispatcher().timer().clusterTimeMs();
    return plane
        .leases()
        .requireAll(caller, txn.leaseIds(), deadlineNanos)
        .compose(may -> plane.dispatcher().transact(requestKey.only(), txn, deadlineNanos))
        .compose(outcome -> {
          Outcome.Committed committed = Refusals.committed(outcome);
          deletions.committed(
              () -> KeyEvents.actor(caller, remote),
              () ->
                  PriorState.ofTransaction(
                      receivedMs, plane.dispatcher().routing().table().find(tenantId), committed),
              txn,
              committed);
          int bytes = valueBytes(committed);
          if (!plane.hasRoom(tenantId, bytes)) {
            throw branch(txn, committed.succeeded()).writes()
                ? responseDropped()
                : DataPlane.noRoom();
          }
          return plane.toSerialize(tenantId, rowCount(committed), bytes, committed);
        });
  }

  /**
   * An update that reads its key only after a conflict usually returns nothing, so it need not wait
   * for a buffer that lists have filled. After a conflict, it can still be rejected without effect.
   */
  private static boolean needsRoom(Txn txn) {
    return branch(txn, true).reads() || (txn.reads() && branch(txn, false).writes());
  }

  private static Txn branch(Txn txn, boolean succeeded) {
    return new Txn(List.of(), txn.branch(succeeded), List.of());
  }

  private static int rowCount(Outcome.Committed committed) {
    int count = 0;
    for (StepResult result : committed.results()) {
      count += result instanceof StepResult.Rows rows ? rows.entries().size() : 1;
    }
    return count;
  }

  private static int valueBytes(Outcome.Committed committed) {
    return (int) committed.results().stream().mapToLong(StepResult::bytes).sum();
  }

  /** The error for a committed write: OVERLOADED would mean that it was not applied. */
  private static QuorateException responseDropped() {
    return ErrorCode.OUTCOME_UNKNOWN.error(
        "the transaction was committed, but the response buffer has no room for what it read");
  }

  private void respond(Exchange exchange, Txn txn, Outcome.Committed committed) {
    List<TxnStep> steps = txn.branch(committed.succeeded());
    plane.object(
        exchange,
        64 + 96 * steps.size(),
        (out, json) -> {
          json.writeBooleanField("succeeded", committed.succeeded());
          json.writeNumberField("revision", committed.revision());
          if (committed.transactionId() != 0) {
            json.writeNumberField("transaction_id", committed.transactionId());
          }
          json.writeArrayFieldStart("results");
          for (int i = 0; i < steps.size(); i++) {
            json.writeStartObject();
            json.writeFieldName(name(steps.get(i)));
            StepResult result = committed.results().get(i);
            if (result instanceof StepResult.Got got) {
              got(out, json, got.entry(), (TxnStep.Get) steps.get(i));
            } else if (result instanceof StepResult.Rows rows) {
              rows(out, json, rows, ((TxnStep.Range) steps.get(i)).query());
            } else {
              done(json, result, committed.revisionOf(i));
            }
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }

  /** The operation's name as in the request. */
  private static String name(TxnStep step) {
    return step instanceof TxnStep.Expire expire && expire.ttlMs() == 0
        ? "persist"
        : step.kind().name().toLowerCase(Locale.ROOT);
  }

  private static void got(
      JsonWriter out, JsonGenerator json, @Nullable Entry entry, TxnStep.Get step)
      throws IOException {
    if (entry == null) {
      json.writeNull();
    } else {
      out.object(entry, !step.withoutValue());
    }
  }

  private static void rows(
      JsonWriter out, JsonGenerator json, StepResult.Rows rows, RangeQuery query)
      throws IOException {
    json.writeStartObject();
    json.writeArrayFieldStart("items");
    for (Entry entry : rows.entries()) {
      out.object(entry, !query.keysOnly());
    }
    json.writeEndArray();
    json.writeNumberField("count", rows.count());
    json.writeBooleanField("more", rows.more());
    OptionalLong digest = RangeDigest.of(rows);
    if (digest.isPresent()) {
      json.writeStringField("digest", RangeDigest.text(digest.getAsLong()));
    }
    json.writeEndObject();
  }

  private static void done(JsonGenerator json, StepResult result, long revision)
      throws IOException {
    json.writeStartObject();
    if (result instanceof StepResult.Deleted deleted) {
      json.writeNumberField("deleted", deleted.count());
    } else if (result instanceof StepResult.Written written) {
      JsonWriter.version(json, revision, written.createRevision(), written.version());
    } else if (result instanceof StepResult.Counted counted) {
      json.writeNumberField("value", counted.value());
      JsonWriter.version(json, revision, counted.createRevision(), counted.version());
    }
    json.writeEndObject();
  }
}
