package io.quorate.gateway.http;

import io.quorate.gateway.problem.Problem;
import io.quorate.gateway.problem.ProblemException;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.streams.WriteStream;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP request of the hot routes and the ways to end it. On its event loop only. */
public final class Exchange {
  private static final Logger log = LoggerFactory.getLogger(Exchange.class);

  /** Of HTTP/2 (RFC 9113 §7). Clients take a stream that is reset with NO_ERROR for complete. */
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
    return RawQuery.parse(request.uri(), known);
  }

  /** Whose request it is, once it was let in; else 0. */
  public int tenantId() {
    return tenantId;
  }

  public void letIn(int callersTenantId) {
    tenantId = callersTenantId;
  }

  /** Whether the client is still there and has no answer yet. */
  public boolean open() {
    HttpServerResponse response = request.response();
    return !response.ended() && !response.closed();
  }

  /** Drops the request's body as it comes, for an answer that is to come later. */
  public void dropBody() {
    if (!request.isEnded() && !isDropping) {
      isDropping = true;
      LingeringClose.discard(request);
    }
  }

  /**
   * Aborts a response that can't be completed, so that its client sees a broken transfer. HTTP/1.1
   * closes the connection, without the last chunk.
   */
  public static void abort(HttpServerResponse response) {
    response.reset(INTERNAL_ERROR);
  }

  /** Runs something once, when a client has read what was written. */
  public static void whenDrained(WriteStream<?> stream, Runnable task) {
    stream.drainHandler(
        drained -> {
          stream.drainHandler(null);
          task.run();
        });
  }

  /** Ends a stream whose client does not read: what is queued for it goes, and is never sent. */
  public void breakOff() {
    if (request.version() == HttpVersion.HTTP_2) {
      // Others may share the connection.
      abort(request.response());
    } else if (request.connection() instanceof ConnectionBase connection) {
      // Vert.x closes a connection when all was sent, and here that is never.
      var unused = connection.channelHandlerContext().close();
    }
  }

  public void problem(ErrorCode code, String detail, JsonObject extra) {
    new Problem(code, detail, extra).send(request.response(), requestId);
    dropBody();
  }

  /** Ends with an error: an operating one as it is, any other as a bug without details. */
  public void fail(Throwable failure) {
    QuorateException error = Problems.errorOf(failure);
    if (error != failure) {
      log.error("request {} failed", requestId, failure);
    }
    problem(error.code(), error.detail(), ProblemException.membersOf(error));
  }

  /** Ends a gRPC call whose message was not looked at: all that is said is in the headers. */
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

  /** Ends without a body, unless the client has gone. */
  public void end() {
    if (open()) {
      request.response().end();
    }
  }

  /** Ends with 204, unless the client has gone. */
  public void noContent() {
    if (open()) {
      request.response().setStatusCode(204).end();
    }
  }

  /** Ends with an object, unless the client has gone. */
  public void json(JsonObject object) {
    if (open()) {
      json(object.toBuffer());
    }
  }

  /** Ends with JSON; completes when the client has taken it. */
  public Future<Void> json(Buffer json) {
    return request.response().putHeader(HttpHeaders.CONTENT_TYPE, "application/json").end(json);
  }

  /** The answer to OPTIONS. */
  public void options(String allow) {
    request.response().putHeader(HttpHeaders.ALLOW, allow).setStatusCode(204).end();
  }
}
