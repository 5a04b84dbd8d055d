package io.quorate.cli.etcd.migrate;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.proto.tls.CertificateFault;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.grpc.common.GrpcStatus;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call with one request. Its responses are read only as fast as the caller takes them, and
 * their size is checked before they are buffered. One thread reads it.
 */
final class SourceCall implements AutoCloseable {
  private static final int MAX_MESSAGE_BYTES = 32 << 20;
  private static final int HEADER_BYTES = 5;
  private static final int READ_AHEAD_FRAMES = 256;

  private final Context context;

  /** At most {@link #READ_AHEAD_FRAMES} buffers, and then the exception that ends the call. */
  private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

  private Buffer pending = Buffer.buffer();

  // On the event loop only.
  private @Nullable HttpClientRequest request;
  private @Nullable HttpClientResponse response;
  private boolean isClosed;

  SourceCall(Context context) {
    this.context = context;
  }

  void start(HttpClient client, RequestOptions head, Message message, boolean staysOpen) {
    byte[] bytes = message.toByteArray();
    Buffer body = Buffer.buffer().appendByte((byte) 0).appendInt(bytes.length).appendBytes(bytes);
    context.runOnContext(now -> {
      try {
        var _ = client.request(head).onComplete(open -> send(open, body, staysOpen), this::broke);
      } catch (IllegalStateException closed) {
        broke(closed);
      }
    });
  }

  private void send(HttpClientRequest open, Buffer body, boolean staysOpen) {
    request = open.setChunked(true).exceptionHandler(this::broke);
    var _ = open.response().onComplete(this::receive, this::broke);
    if (isClosed) {
      var _ = open.reset();
    } else {
      var _ = (staysOpen ? open.write(body) : open.end(body)).onFailure(this::broke);
    }
  }

  private void receive(HttpClientResponse head) {
    response = head;
    head.pause()
        .exceptionHandler(this::broke)
        .handler(received::add)
        .endHandler(ended -> received.add(statusOf(head)))
        .fetch(READ_AHEAD_FRAMES);
  }

  private static SourceException statusOf(HttpClientResponse ended) {
    var fields = ended.trailers().contains("grpc-status") ? ended.trailers() : ended.headers();
    String code = Objects.requireNonNullElse(fields.get("grpc-status"), "");
    GrpcStatus status =
        code.matches("[0-9]{1,2}") ? GrpcStatus.valueOf(Integer.parseInt(code)) : null;
    if (status == null || status == GrpcStatus.OK) {
      return SourceException.unavailable("no gRPC response, HTTP status " + ended.statusCode());
    }
    String text = Objects.requireNonNullElse(fields.get("grpc-message"), status.name());
    return new SourceException(
        status, URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8));
  }

  private void broke(Throwable failure) {
    received.add(
        CertificateFault.of(failure)
            .map(
                fault -> new SourceException(GrpcStatus.UNKNOWN, fault.text() + "; check --cacert"))
            .orElseGet(() ->
                SourceException.unavailable(
                    Objects.requireNonNullElse(failure.getMessage(), failure.toString()))));
  }

  /** Returns the next response, or null if no byte has arrived for the given time. */
  <R> @Nullable R poll(Parser<R> parser, Duration silence) {
    while (pending.length() < HEADER_BYTES || pending.length() < HEADER_BYTES + nextLength()) {
      Object next = take(silence);
      if (next == null) {
        return null;
      } else if (next instanceof SourceException end) {
        throw end;
      }
      pending.appendBuffer((Buffer) next);
      context.runOnContext(now -> Objects.requireNonNull(response).fetch(1));
    }
    int end = HEADER_BYTES + nextLength();
    byte[] message = pending.getBytes(HEADER_BYTES, end);
    pending = pending.getBuffer(end, pending.length());
    try {
      return parser.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new SourceException(GrpcStatus.INTERNAL, "malformed response: " + e.getMessage());
    }
  }

  private int nextLength() {
    long length = pending.getUnsignedInt(1);
    if (length > MAX_MESSAGE_BYTES) {
      throw new SourceException(GrpcStatus.RESOURCE_EXHAUSTED, SourceException.TOO_LARGE);
    }
    return (int) length;
  }

  private @Nullable Object take(Duration wait) {
    try {
      return received.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  static CliException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CliException(ExitCode.INTERRUPTED, "interrupted", cause);
  }

  /** Cancels the call. A unary call whose response was read needs no closing. */
  @Override
  public void close() {
    context.runOnContext(now -> {
      isClosed = true;
      if (request != null) {
        var _ = request.reset();
      }
    });
  }
}
