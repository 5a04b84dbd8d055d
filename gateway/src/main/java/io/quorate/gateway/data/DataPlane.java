package io.quorate.gateway.data;

import io.quorate.gateway.auth.Access;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.http.Bodies;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.proto.access.Authorizer;
import io.quorate.proto.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Set;
import java.util.function.Consumer;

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
   * Authenticates the caller and requires a permission.
   *
   * @throws QuorateException UNAUTHENTICATED, PERMISSION_DENIED
   */
  public Principal require(Exchange exchange, Permission permission) {
    return access.require(exchange.request(), permission);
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
    return require(exchange, permission);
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
    Principal caller = require(exchange, permission);
    exchange.query(Set.of());
    MediaTypes.require(exchange.request(), "application/json", what);
    RequestKey requestKey = RequestKey.of(caller, exchange);
    read(exchange, maxBytes, body -> posted.handle(caller, requestKey, body));
  }
}
