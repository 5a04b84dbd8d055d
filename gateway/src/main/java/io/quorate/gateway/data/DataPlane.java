package io.quorate.gateway.data;

import io.quorate.gateway.auth.Access;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.fair.OperationSlots;
import io.quorate.gateway.http.Bodies;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.runtime.fair.Work;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The data plane of one event loop: the dependencies of its HTTP routes and gRPC services for keys,
 * leases, locks and watches.
 *
 * @param answers buffer budget for responses that clients have not read yet
 * @param timeoutMs timeout of a request to storage nodes
 */
public record DataPlane(
    Dispatcher dispatcher,
    Access access,
    Bodies bodies,
    BufferBudget answers,
    LeaseAccess leases,
    TenantMeters rateLimit,
    LoopScheduler loop,
    OperationSlots slots,
    int timeoutMs) {
  /** Responses up to this size are written at once in practice, so they are not counted. */
  public static final int SMALL_RESPONSE_BYTES = 16 << 10;

  public long nanoTime() {
    return dispatcher.timer().nanoTime();
  }

  public long timeoutNanos() {
    return timeoutMs * 1_000_000L;
  }

  /** Returns the deadline for a request to storage nodes that is sent now. */
  public long deadline() {
    return nanoTime() + timeoutNanos();
  }

  /**
   * Until when a request may be queued. One that started just before its deadline would waste its
   * work.
   */
  public long halfwayTo(long deadlineNanos) {
    return deadlineNanos - (deadlineNanos - nanoTime()) / 2;
  }

  /**
   * Authenticates the caller and requires a permission.
   *
   * @throws QuorateException UNAUTHENTICATED, PERMISSION_DENIED
   */
  public Principal require(Exchange exchange, Permission permission) {
    Principal caller = access.require(exchange.request(), permission);
    loop.saw(caller.tenantId());
    return caller;
  }

  /** Authenticates a gRPC call by its metadata, never by a cookie, and requires a permission. */
  public Principal requireOfCall(Exchange exchange, Permission permission) {
    Principal caller =
        access
            .authenticator()
            .authenticate(exchange.request().getHeader(HttpHeaders.AUTHORIZATION));
    Access.authorize(caller, permission);
    return caller;
  }

  /** Reauthorizes the caller of a stream, which may outlive its token and permissions. */
  public Principal requireStill(Principal caller, Exchange exchange, Permission permission) {
    requireUnexpired(caller);
    return access.require(exchange.request(), permission);
  }

  /** Throws when the caller of a stream may not read its range any more. */
  public void requireStillReads(Principal caller, Exchange exchange, byte[] start, byte[] end) {
    Authorizer.requireRead(requireStill(caller, exchange, Permission.DATA_READ), start, end);
  }

  static void requireUnexpired(Principal caller) {
    if (System.currentTimeMillis() / 1_000 >= caller.expiresAtSeconds()) {
      throw ErrorCode.TOKEN_EXPIRED.error("the access token has expired");
    }
  }

  /** Whether the response buffer can hold a response of this size for a slow client. */
  public boolean hasRoom(int tenantId, int bytes) {
    return bytes <= SMALL_RESPONSE_BYTES || answers.of(tenantId).hasRoom(bytes);
  }

  /** Whether the response buffer can hold a value of the tenant's usual size. */
  public boolean hasRoomForValue(int tenantId) {
    return hasRoom(tenantId, dispatcher.usualValueBytes(tenantId));
  }

  public static QuorateException noRoom() {
    return ErrorCode.OVERLOADED.error(
        "the response buffer is full because clients read too slowly; retry later");
  }

  /** Charges a response to the response buffer until it is sent or its client disconnects. */
  public void sending(int tenantId, int bytes, Future<?> sent) {
    if (bytes > SMALL_RESPONSE_BYTES) {
      answers.of(tenantId).sending(bytes, sent);
    }
  }

  /**
   * Responds with a JSON object that may be large, unless the client has disconnected. Its members
   * are serialized directly, without a tree.
   *
   * @param bytes its estimated size
   */
  public void object(Exchange exchange, int bytes, JsonWriter.Piece members) {
    if (exchange.open()) {
      Buffer object =
          JsonWriter.write(
              bytes,
              (out, json) -> {
                json.writeStartObject();
                members.write(out, json);
                json.writeEndObject();
              });
      sending(exchange.tenantId(), object.length(), exchange.json(object));
    }
  }

  /** Reads a request's body; an exception from the consumer becomes the error response. */
  public void read(Exchange exchange, int maxBytes, Consumer<byte[]> consumer) {
    bodies.read(exchange, maxBytes, consumer);
  }

  /** Handler for the body of a POST; an exception from it becomes the error response. */
  @FunctionalInterface
  public interface Posted {
    void handle(Principal caller, RequestKey requestKey, byte[] body);
  }

  /**
   * Authorizes a POST and reads its JSON body.
   *
   * @param what names the body in errors, such as "a batch"
   * @throws QuorateException if the request is rejected before its body is read
   */
  public void post(
      Exchange exchange, Permission permission, String what, int maxBytes, Posted posted) {
    Principal caller = requirePost(exchange, permission, what);
    RequestKey requestKey = RequestKey.of(caller, exchange);
    read(
        exchange,
        maxBytes,
        body -> {
          if (loop.admits(caller.tenantId(), parsingWork(body))) {
            posted.handle(caller, requestKey, body);
          } else {
            turnToParse(exchange, body)
                .map(turn -> {
                  posted.handle(caller, requestKey, body);
                  return null;
                })
                .onFailure(exchange::fail);
          }
        });
  }

  /** Authorizes a POST of JSON, and checks its headers. */
  public Principal requirePost(Exchange exchange, Permission permission, String what) {
    Principal caller = require(exchange, permission);
    exchange.query(Set.of());
    MediaTypes.require(exchange.request(), "application/json", what);
    return caller;
  }

  /**
   * Parses and runs a body of many operations, when its tenant has slots for them and a turn.
   *
   * @param operations the most that a body of this size can have in flight
   */
  public void runMany(
      Exchange exchange,
      byte[] body,
      int operations,
      Function<OperationSlots.Permit, Future<?>> request) {
    int tenantId = exchange.tenantId();
    slots
        .run(
            tenantId,
            operations,
            body.length,
            halfwayTo(deadline()),
            permit -> {
              if (!exchange.open()) {
                return Future.succeededFuture();
              }
              return loop.admits(tenantId, parsingWork(body))
                  ? request.apply(permit).mapEmpty()
                  : turnToParse(exchange, body).compose(turn -> request.apply(permit).mapEmpty());
            })
        .onFailure(exchange::fail);
  }

  private static long parsingWork(byte[] body) {
    return (long) LoopScheduler.PARSED_BYTE * body.length;
  }

  private Future<Void> turnToParse(Exchange exchange, byte[] body) {
    Future<Void> turn = loop.turn(exchange.tenantId(), parsingWork(body));
    bodies.retain(exchange.tenantId(), body.length, turn);
    long latestNanos = halfwayTo(deadline());
    // A caller that has given up may already have sent the request again.
    return turn.compose(due ->
        exchange.open() && nanoTime() - latestNanos < 0
            ? Future.succeededFuture()
            : Future.failedFuture(
                ErrorCode.OVERLOADED.error(
                    "the tenant has too many large requests waiting at this gateway; retry later")));
  }

  /**
   * Passes a result on when it may be serialized, and charges the response buffer until then. Never
   * fails.
   */
  public <T> Future<T> toSerialize(int tenantId, int rows, long bytes, T result) {
    long work = (long) Work.RETURNED_ROW * rows + bytes;
    if (loop.admits(tenantId, work)) {
      return Future.succeededFuture(result);
    }
    Future<Void> turn = loop.turn(tenantId, work);
    answers.of(tenantId).sending(bytes, turn);
    return turn.map(result);
  }

  /** As above, for a result that consists of these rows. */
  public <T> Future<T> toSerialize(int tenantId, List<Entry> rows, T result) {
    return toSerialize(tenantId, rows.size(), bytesOf(rows), result);
  }

  /** As {@link #toSerialize}, for rows that already have their room in the response buffer. */
  public <T> Future<T> toSerializeReserved(int tenantId, List<Entry> rows, T result) {
    return loop.inTurn(tenantId, (long) Work.RETURNED_ROW * rows.size() + bytesOf(rows), result);
  }

  private static long bytesOf(List<Entry> rows) {
    long bytes = 0;
    for (Entry row : rows) {
      bytes += row.bytes();
    }
    return bytes;
  }
}
