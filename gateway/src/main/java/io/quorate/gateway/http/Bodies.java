package io.quorate.gateway.http;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.AlignedTimer;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads request bodies into memory, with three bounds: the size of one body, whether it was
 * announced or not; the size of all bodies of this event loop, as backpressure; and the time that a
 * client takes to send one.
 *
 * <p>One per event loop, used there only.
 */
public final class Bodies {
  private static final int SWEEP_MS = 1_000;
  private static final int LEAST_KEPT_BYTES = 4 << 10;

  private final BufferBudget budget;
  private final long timeoutNanos;
  private final Set<Upload> uploads = new LinkedHashSet<>();

  public Bodies(Vertx vertx, BufferBudget budget, long timeoutMs) {
    this.budget = budget;
    this.timeoutNanos = timeoutMs * 1_000_000;
    AlignedTimer.setPeriodic(vertx, SWEEP_MS, _ -> sweep());
  }

  /**
   * Reads the whole body; call it while the request's headers are being handled. A complete body
   * leaves this budget and counts against the group's queue limit instead. An exception from the
   * consumer becomes the error response.
   *
   * @throws QuorateException when the headers announce a body that is encoded or too large
   */
  public void read(Exchange exchange, int maxBytes, Consumer<byte[]> body) {
    HttpServerRequest request = exchange.request();
    accept(request, maxBytes);
    Upload upload = new Upload(exchange, maxBytes, System.nanoTime() + timeoutNanos, body);
    uploads.add(upload);
    request.handler(upload::chunk);
    request.endHandler(_ -> upload.end());
    request.exceptionHandler(
        failure -> malformed(failure).ifPresentOrElse(upload::refuse, upload::finish));
    exchange.response().closeHandler(_ -> upload.finish());
  }

  /** Whether a request can have a body. HTTP/2 needs no header to announce one. */
  public static boolean mayFollow(HttpServerRequest request) {
    String length = request.headers().get(HttpHeaders.CONTENT_LENGTH);
    return request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
        || (length == null ? request.version() == HttpVersion.HTTP_2 : !length.equals("0"));
  }

  /** Checks what the headers announce, and requests the body from a client that waits for that. */
  static void accept(HttpServerRequest request, int maxBytes) {
    requirePlain(request.headers());
    String announced = request.headers().get(HttpHeaders.CONTENT_LENGTH);
    if (announced != null && announcedTooMuch(announced, maxBytes)) {
      throw tooLarge(maxBytes);
    }
    if ("100-continue".equalsIgnoreCase(request.headers().get(HttpHeaders.EXPECT))
        && request.version() != HttpVersion.HTTP_1_0) {
      request.response().writeContinue();
    }
  }

  /** The error for a body that can't be read; empty if its client has left or was evicted. */
  static Optional<QuorateException> malformed(Throwable failure) {
    return failure instanceof HttpClosedException
            || failure instanceof StreamResetException
            || failure instanceof IOException
        ? Optional.empty()
        : Optional.of(ErrorCode.INVALID_ARGUMENT.error("the body is not valid HTTP", failure));
  }

  /** Keeps a complete body in the budget, for a request that can't queue all its writes at once. */
  public void retain(int tenantId, int bytes, Future<?> until) {
    budget.of(tenantId).sending(bytes, until);
  }

  /**
   * Rejects a compressed or partial body: bodies are used exactly as received.
   *
   * @throws QuorateException UNSUPPORTED_MEDIA_TYPE, or INVALID_ARGUMENT (RFC 9110 §14.5)
   */
  private static void requirePlain(MultiMap headers) {
    String encoding = headers.get(HttpHeaders.CONTENT_ENCODING);
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw ErrorCode.UNSUPPORTED_MEDIA_TYPE.error("send the body without Content-Encoding");
    }
    if (headers.contains(HttpHeaders.CONTENT_RANGE)) {
      throw invalid("Content-Range is not supported");
    }
  }

  private static boolean announcedTooMuch(String length, int maxBytes) {
    try {
      return Long.parseLong(length.trim()) > maxBytes;
    } catch (NumberFormatException e) {
      return length.trim().length() > 18; // Vert.x rejects non-numeric lengths.
    }
  }

  static QuorateException tooLarge(int maxBytes) {
    return ErrorCode.PAYLOAD_TOO_LARGE.error("the body is larger than " + maxBytes + " bytes");
  }

  private void sweep() {
    long now = System.nanoTime();
    // Uploads are in deadline order.
    List<Upload> overdue =
        uploads.stream().takeWhile(upload -> now - upload.deadlineNanos >= 0).toList();
    overdue.forEach(upload -> upload.refuse(invalid("timeout while reading the request body")));
  }

  private final class Upload {
    private final Exchange exchange;
    private final int maxBytes;
    private final long deadlineNanos;
    private final Consumer<byte[]> consumer;
    private final BufferBudget.Share room;
    private final List<Buffer> chunks = new ArrayList<>(1);
    private int length;
    private boolean over;

    Upload(Exchange exchange, int maxBytes, long deadlineNanos, Consumer<byte[]> consumer) {
      this.exchange = exchange;
      this.maxBytes = maxBytes;
      this.deadlineNanos = deadlineNanos;
      this.consumer = consumer;
      this.room = budget.of(exchange.tenantId());
    }

    void chunk(Buffer chunk) {
      if (over) {
        return;
      }
      if (length + chunk.length() > maxBytes) {
        refuse(tooLarge(maxBytes));
      } else if (!room.reserve(chunk.length())) {
        refuse(
            ErrorCode.OVERLOADED.error(
                "this gateway's buffer for request bodies is full; retry later"));
      } else {
        length += chunk.length();
        keep(chunk);
      }
    }

    void end() {
      if (!over) {
        byte[] whole = whole();
        finish();
        try {
          consumer.accept(whole);
        } catch (RuntimeException e) {
          exchange.fail(e);
        }
      }
    }

    /** Merges small chunks: kept separately, each would use a hundred times its size in memory. */
    private void keep(Buffer chunk) {
      int last = chunks.size() - 1;
      if (last >= 0 && chunks.get(last).length() < LEAST_KEPT_BYTES) {
        chunks.set(last, chunks.get(last).appendBuffer(chunk));
      } else {
        chunks.add(chunk);
      }
    }

    private byte[] whole() {
      byte[] bytes = new byte[length];
      int at = 0;
      for (Buffer chunk : chunks) {
        chunk.getBytes(bytes, at);
        at += chunk.length();
      }
      return bytes;
    }

    void refuse(QuorateException error) {
      if (!over) {
        finish();
        exchange.fail(error);
      }
    }

    void finish() {
      if (!over) {
        over = true;
        chunks.clear();
        uploads.remove(this);
        room.release(length);
      }
    }
  }
}
