package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.bytes.PercentDecoder;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.vertx.NettyBuffers;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** {@code /v1/kv/{key}}: single-key reads and writes, the hot path. */
public final class KvRoutes {
  public static final String ROOT = "/v1/kv/";

  private static final Set<String> NO_PARAMETERS = Set.of();
  private static final Set<String> PUT_PARAMETERS = Set.of("ttl", "lease");
  private static final Set<String> READ_PARAMETERS =
      Set.of("revision", "consistency", "wait", "keys_only");
  private static final CharSequence CREATE_REVISION =
      HttpHeaders.createOptimized("Quorate-Create-Revision");
  private static final CharSequence VERSION = HttpHeaders.createOptimized("Quorate-Version");
  private static final CharSequence EXPIRES_IN = HttpHeaders.createOptimized("Quorate-Expires-In");
  private static final CharSequence EXPIRES_IN_MS =
      HttpHeaders.createOptimized("Quorate-Expires-In-Ms");
  private static final CharSequence LEASE = HttpHeaders.createOptimized("Quorate-Lease");
  private static final CharSequence OCTET_STREAM =
      HttpHeaders.createOptimized("application/octet-stream");
  private static final CharSequence NO_CACHE = HttpHeaders.createOptimized("no-cache");

  private final DataPlane plane;
  private final KeyPolls polls;

  public KvRoutes(DataPlane plane, KeyPolls polls) {
    this.plane = plane;
    this.polls = polls;
  }

  public void put(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    RawQuery query = exchange.query(PUT_PARAMETERS);
    Lifetime lifetime = Lifetimes.of(query.text("ttl"), query.text("lease"));
    byte[] key = key(exchange);
    Authorizer.requireWrite(caller, key);
    Condition condition = Preconditions.ofWrite(exchange.request().headers());
    WriteOrigin origin = RequestKey.of(caller, exchange).only();
    plane.read(
        exchange,
        Limits.MAX_VALUE_BYTES,
        body ->
            send(
                    plane,
                    caller,
                    origin,
                    new KeyOperation.Put(key, body, condition, lifetime),
                    plane.deadline())
                .onComplete(outcome -> written(exchange, outcome), exchange::fail));
  }

  public void delete(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    exchange.query(NO_PARAMETERS);
    Condition condition = Preconditions.ofWrite(exchange.request().headers());
    byte[] key = key(exchange);
    Authorizer.requireWrite(caller, key);
    plane
        .dispatcher()
        .write(
            RequestKey.of(caller, exchange).only(),
            new KeyOperation.Delete(key, condition),
            plane.deadline())
        .onComplete(outcome -> deleted(exchange, outcome), exchange::fail);
  }

  public void get(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery query = exchange.query(READ_PARAMETERS);
    long revision = query.number("revision", 1, Long.MAX_VALUE, 0);
    boolean stale = stale(query);
    boolean keysOnly = query.flag("keys_only");
    Preconditions.checkRead(exchange.request().headers());
    byte[] key = key(exchange);
    Authorizer.requireRead(caller, key);
    String wait = query.text("wait");
    if (wait != null) {
      if (revision != 0 || stale || keysOnly) {
        throw invalidField(
            "wait", "can't be combined with keys_only, revision or consistency=stale");
      }
      polls
          .await(exchange, caller, key, wait)
          .onComplete(result -> found(exchange, result), exchange::fail);
      return;
    }
    int tenantId = caller.tenantId();
    boolean isHead = HttpMethod.HEAD.equals(exchange.request().method());
    BooleanSupplier hasRoom = () -> isHead || keysOnly || plane.hasRoomForValue(tenantId);
    if (!hasRoom.getAsBoolean()) {
      throw DataPlane.noRoom();
    }
    plane
        .dispatcher()
        .get(tenantId, key, revision, keysOnly, stale, plane.deadline(), hasRoom)
        .onComplete(result -> found(exchange, result), exchange::fail);
  }

  private static void written(Exchange exchange, Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      HttpServerResponse response = exchange.response();
      response.setStatusCode(written.created() ? 201 : 200);
      version(response, written.modRevision(), written.createRevision(), written.version());
      exchange.end();
    } else {
      refused(exchange, outcome);
    }
  }

  private static void deleted(Exchange exchange, Outcome outcome) {
    if (outcome instanceof Outcome.Deleted deleted && deleted.count() > 0) {
      exchange.noContent();
    } else if (outcome instanceof Outcome.Deleted) {
      exchange.problem(ErrorCode.NOT_FOUND, "there is no such key", new JsonObject());
    } else {
      refused(exchange, outcome);
    }
  }

  private static void refused(Exchange exchange, Outcome outcome) {
    if (outcome instanceof Outcome.ConditionFailed failed) {
      Preconditions.refuse(exchange, failed);
    } else {
      exchange.fail(Refusals.of(outcome));
    }
  }

  private void found(Exchange exchange, ReadResult result) {
    if (!(result instanceof ReadResult.Found found)) {
      exchange.fail(Refusals.of(result));
      return;
    }
    Entry entry = found.entry();
    switch (Preconditions.ofRead(exchange.request().headers(), entry.modRevision())) {
      case FAILED ->
          Preconditions.refuse(exchange, new Outcome.ConditionFailed(entry.modRevision()));
      case NOT_MODIFIED -> {
        exchange.response().setStatusCode(304);
        tags(exchange.response(), entry);
        exchange.end();
      }
      case SEND -> send(exchange, entry);
    }
  }

  /** Sends a put after checking that the caller may use its lease. */
  static Future<Outcome> send(
      DataPlane plane,
      Principal caller,
      WriteOrigin origin,
      KeyOperation.Put put,
      long deadlineNanos) {
    long leaseId = put.lifetime().leaseId();
    return leaseId == 0
        ? plane.dispatcher().write(origin, put, deadlineNanos)
        : plane
            .leases()
            .require(caller, leaseId, deadlineNanos)
            .compose(may -> plane.dispatcher().write(origin, put, deadlineNanos));
  }

  private void send(Exchange exchange, Entry entry) {
    HttpServerResponse response = exchange.response();
    if (HttpMethod.HEAD.equals(exchange.request().method())) {
      record(response, entry);
      // HEAD reads the value only to report the length that GET would send.
      response.headers().set(HttpHeaders.CONTENT_LENGTH, Integer.toString(entry.value().length));
      exchange.end();
      return;
    }
    if (!exchange.open()) {
      return;
    }
    int length = entry.value().length;
    if (!plane.hasRoom(exchange.tenantId(), length)) {
      exchange.fail(DataPlane.noRoom());
      return;
    }
    record(response, entry);
    plane.sending(exchange.tenantId(), length, response.end(NettyBuffers.wrap(entry.value())));
  }

  private static void record(HttpServerResponse response, Entry entry) {
    tags(response, entry);
    response.headers().set(HttpHeaders.CONTENT_TYPE, OCTET_STREAM);
  }

  /** Sets the headers that a 304 also carries; the client has the rest (RFC 9110 §15.4.5). */
  private static void tags(HttpServerResponse response, Entry entry) {
    version(response, entry.modRevision(), entry.createRevision(), entry.version());
    response.headers().set(HttpHeaders.CACHE_CONTROL, NO_CACHE);
    ModificationHeaders.set(response.headers(), entry.modified());
    Entry.End end = entry.end();
    if (end.hasTtl()) {
      // Remaining whole seconds: 0 during the last second.
      response.headers().set(EXPIRES_IN, Long.toString(end.expiresInMs() / 1_000));
      response.headers().set(EXPIRES_IN_MS, Long.toString(end.expiresInMs()));
    }
    if (end.leaseId() != 0) {
      response.headers().set(LEASE, Long.toString(end.leaseId()));
    }
  }

  static void version(
      HttpServerResponse response, long modRevision, long createRevision, long version) {
    response.headers().set(HttpHeaders.ETAG, '"' + Long.toString(modRevision) + '"');
    response.headers().set(CREATE_REVISION, Long.toString(createRevision));
    response.headers().set(VERSION, Long.toString(version));
  }

  private static boolean stale(RawQuery query) {
    String consistency = query.text("consistency");
    if (consistency == null || consistency.equals("linearizable")) {
      return false;
    }
    if (consistency.equals("stale")) {
      return true;
    }
    throw invalidField("consistency", "must be linearizable or stale");
  }

  static byte[] key(Exchange exchange) {
    String path = exchange.request().path();
    return Keys.check(PercentDecoder.decode(path, ROOT.length(), path.length()));
  }
}
