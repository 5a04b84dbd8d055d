package io.quorate.gateway.etcd.rpc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorate.gateway.grpc.JsonMessages;
import io.quorate.gateway.grpc.Wire;
import io.quorate.proto.op.Limits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The framing of etcd's JSON gateway. A request is a sequence of objects in protobuf's JSON
 * mapping. A streamed response has one line for each message, as the member {@code result}.
 */
final class JsonWire extends Wire {
  /** Base64 makes the largest request a third larger. */
  private static final int MAX_OBJECT_BYTES = 2 * EtcdWire.MAX_REQUEST_BYTES;

  /** A level of a transaction takes three levels of JSON. */
  private static final int MAX_DEPTH = 150;

  /** A parsed element takes many times its bytes. */
  private static final int MAX_ELEMENTS = 16 * Limits.MAX_NESTED_OPERATIONS;

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  private final boolean isStream;
  private boolean hasMessage;

  // The state of the search for the end of the current object.
  private int scanned;
  private int depth;
  private int elements;
  private boolean isInText;
  private boolean isEscaped;
  private boolean isAtEnd;

  /** Creates the framing of a call whose response is a stream, or one message. */
  JsonWire(boolean isStream) {
    this.isStream = isStream;
  }

  @Override
  @SuppressWarnings("unchecked") // A message's builder builds messages of its type.
  public <Q extends Message> @Nullable Q next(Q prototype, boolean hasEnded) {
    if (!findEnd()) {
      if (hasEnded && depth > 0) {
        throw invalid("unexpected EOF");
      }
      boolean isEmptyBody = hasEnded && !hasMessage;
      hasMessage |= isEmptyBody;
      return isEmptyBody ? prototype : null;
    }
    ByteString object = pending.take(scanned);
    scanned = 0;
    isAtEnd = false;
    elements = 0;
    hasMessage = true;
    Message message;
    try {
      message = JsonMessages.LENIENT.read(object, prototype);
    } catch (IOException e) {
      throw invalid(
          String.valueOf(
              e instanceof JsonProcessingException json
                  ? json.getOriginalMessage()
                  : e.getMessage()));
    }
    if (message.getSerializedSize() > EtcdWire.MAX_REQUEST_BYTES) {
      throw EtcdError.TOO_LARGE.exception();
    }
    return (Q) message;
  }

  @Override
  public long nextBytes() {
    return findEnd() ? scanned : 0;
  }

  /** Scans the new bytes, and returns whether an object ends at {@link #scanned}. */
  private boolean findEnd() {
    while (!isAtEnd && scanned < pending.size()) {
      if (scanned == MAX_OBJECT_BYTES) {
        throw EtcdError.TOO_LARGE.exception();
      }
      byte next = pending.at(scanned++);
      if (isInText) {
        isInText = isEscaped || next != '"';
        isEscaped = !isEscaped && next == '\\';
      } else if (depth == 0 && next != '{' && !Character.isWhitespace(next)) {
        throw invalid("a request must be a JSON object");
      } else {
        isAtEnd = endsObject(next);
      }
    }
    return isAtEnd;
  }

  private boolean endsObject(byte next) {
    switch (next) {
      case '"' -> isInText = true;
      case '{', '[' -> depth++;
      case '}', ']' -> depth--;
      case ',' -> elements++;
      default -> {}
    }
    if (depth > MAX_DEPTH || elements > MAX_ELEMENTS) {
      throw EtcdError.TOO_MANY_OPERATIONS.exception();
    }
    return depth == 0 && (next == '}' || next == ']');
  }

  /** The parser's messages quote their input, which may be megabytes. */
  private static EtcdException invalid(String reason) {
    return new EtcdException(
        GrpcStatus.INVALID_ARGUMENT, reason.substring(0, Math.min(200, reason.length())));
  }

  @Override
  public void begin(HttpServerResponse response) {
    response.putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
    if (isStream) {
      response.setChunked(true);
    }
  }

  @Override
  public Buffer encode(Message message) {
    try {
      // The printer escapes base64's padding for HTML, which etcd does not.
      String json = PRINTER.print(message).replace("\\u003d", "=");
      return Buffer.buffer(isStream ? "{\"result\":" + json + "}\n" : json);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a response has no JSON form", e);
    }
  }

  @Override
  public Future<Void> end(HttpServerResponse response, Buffer last) {
    return response.end(last);
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, Throwable failure) {
    EtcdException error = EtcdError.of(failure);
    if (!response.headWritten()) {
      begin(response.setStatusCode(error.httpStatus()));
    }
    JsonObject status =
        new JsonObject().put("code", error.status().code).put("message", error.text());
    return response.end(
        isStream ? new JsonObject().put("error", status).encode() + "\n" : status.encode());
  }
}
