package io.quorate.gateway.http;

import io.quorate.gateway.problem.Problem;
import io.quorate.gateway.problem.ProblemException;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.grpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.WriteStream;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP request on the hot path, with helpers to respond to it. On its event loop only. */
public final class Exchange {
  private static final Logger log = LoggerFactory.getLogger(Exchange.class);

  /** HTTP/2 error code (RFC 9113 §7). Clients treat a stream reset with NO_ERROR as complete. */
  public static final long INTERNAL_ERROR = 2;

  private final HttpServerRequest request;
  private final String requestId;
  private int tenantId;
  private boolean isDropping;

  public Exchange(HttpServerRequest request, String requestId) {
    this.request = request;
    this.requestId = requestId;
  }

  public HttpServerRequest request() {
    return request;
  }

  public HttpServerResponse response() {
    return request.response();
  }

  public String requestId() {
    return requestId;
  }

  /** Parses the query string, which may have these parameters and no others. */
  public RawQuery query(Set<String> known) {
    RawQuery query = RawQuery.parse(request.uri(), known);
    String warning = query.warning();
    if (warning != null) {
      request.response().putHeader(RawQuery.WARNING_HEADER, warning);
    }
    return query;
  }

  /** Returns the caller's tenant once the request is admitted; 0 before. */
  public int tenantId() {
    return tenantId;
  }

  public void letIn(int callersTenantId) {
    tenantId = callersTenantId;
  }

  /** Whether the client is still connected and the response has not ended. */
  public boolean open() {
    HttpServerResponse response = request.response();
    return !response.ended() && !response.closed();
  }

  /**
   * Keeps the response to a read out of caches, unless its route sets the header again (RFC 9111,
   * 4.2.2).
   */
  public void preventCaching() {
    if (HttpMethod.GET.equals(request.method()) || HttpMethod.HEAD.equals(request.method())) {
      response().putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    }
  }

  /** Discards the request body as it arrives, also if the response is delayed. */
  public void dropBody() {
    if (!request.isEnded() && !isDropping) {
      isDropping = true;
      LingeringClose.discard(request, LingeringClose.LINGER_MS);
    }
  }

  /**
   * Aborts a response that can't be completed, so that its client sees a broken transfer. HTTP/1.1
   * closes the connection, without the last chunk.
   */
  public static void abort(HttpServerResponse response) {
    response.reset(INTERNAL_ERROR);
  }

  /** Runs a task once, when a stream's write queue has drained. */
  public static void whenDrained(WriteStream<?> stream, Runnable task) {
    stream.drainHandler(drained -> {
      stream.drainHandler(null);
      task.run();
    });
  }

  /** Aborts a stream whose client does not read, and drops its queued data. */
  public void breakOff() {
    if (request.version() == HttpVersion.HTTP_2) {
      // Other streams may share the connection.
      abort(request.response());
    } else {
      // Vert.x closes a connection only after flushing it, which would never finish here.
      var _ = NettyChannels.handlerContext(request.connection()).close();
    }
  }

  public void problem(ErrorCode code, String detail, JsonObject extra) {
    if (code == ErrorCode.UNAUTHENTICATED && hasScheme("Bearer ") && !response().headWritten()) {
      // RFC 6750, 3.1.
      response()
          .putHeader(
              Problem.CHALLENGE_HEADER, Problem.BEARER_CHALLENGE + ", error=\"invalid_token\"");
    }
    new Problem(code, detail, extra).send(request.response(), requestId);
    dropBody();
  }

  private boolean hasScheme(String scheme) {
    String header = request.getHeader(HttpHeaders.AUTHORIZATION);
    return header != null && header.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  /** Responds with an error: an expected one as it is, any other as internal, without details. */
  @SuppressWarnings("ReferenceEquality") // It asks whether the failure was wrapped.
  public void fail(Throwable failure) {
    QuorateException error = Problems.errorOf(failure);
    if (error != failure) {
      log.error("request {} failed", requestId, failure);
    }
    problem(error.code(), error.detail(), ProblemException.membersOf(error));
  }

  /** Rejects a gRPC call without reading its message; the response consists of headers only. */
  public void refuseCall(QuorateException error) {
    if (open()) {
      ErrorCode code = error.code();
      GrpcRequests.reject(request, code.grpcStatus(), code.code(), error.detail());
      dropBody();
    }
  }

  public void methodNotAllowed(String allow) {
    request.response().putHeader(HttpHeaders.ALLOW, allow);
    problem(
        ErrorCode.METHOD_NOT_ALLOWED,
        "this route takes " + allow + ", not " + request.method().name(),
        new JsonObject());
  }

  /** Responds without a body, unless the client has disconnected. */
  public void end() {
    if (open()) {
      request.response().end();
    }
  }

  /** Responds with 204, unless the client has disconnected. */
  public void noContent() {
    if (open()) {
      request.response().setStatusCode(204).end();
    }
  }

  /** Responds with a JSON object, unless the client has disconnected. */
  public void json(JsonObject object) {
    if (open()) {
      json(object.toBuffer());
    }
  }

  /** Responds with JSON; completes when it has been written to the connection. */
  public Future<Void> json(Buffer json) {
    return request.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/json").end(json);
  }

  /** Responds to OPTIONS. */
  public void options(String allow) {
    request.response().putHeader(HttpHeaders.ALLOW, allow).setStatusCode(204).end();
  }
}
