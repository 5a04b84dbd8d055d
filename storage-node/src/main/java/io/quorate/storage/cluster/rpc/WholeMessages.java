package io.quorate.storage.cluster.rpc;

import static io.quorate.runtime.grpc.GrpcRequests.PREFIX_BYTES;

import io.quorate.proto.vertx.ForwardingRequest;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.Nullable;

/**
 * Turns the chunks of a gRPC request into whole messages. Vert.x joins the chunks of a message in a
 * buffer that doubles, so it allocates a large message up to four times. This allocates the
 * announced length once, which only the cluster's own processes are trusted with.
 */
final class WholeMessages implements Handler<Buffer> {

  private final long maxMessageBytes;
  private final Handler<Buffer> messages;

  /** The incomplete message received so far, with its prefix. */
  private Buffer partial = Buffer.buffer(PREFIX_BYTES);

  WholeMessages(long maxMessageBytes, Handler<Buffer> messages) {
    this.maxMessageBytes = maxMessageBytes;
    this.messages = messages;
  }

  /** Wraps a request so that its handler receives whole messages. */
  static HttpServerRequest of(HttpServerRequest request, long maxMessageBytes) {
    return new ForwardingRequest(request) {
      @Override
      public HttpServerRequest handler(@Nullable Handler<Buffer> next) {
        return super.handler(next == null ? null : new WholeMessages(maxMessageBytes, next));
      }
    };
  }

  @Override
  public void handle(Buffer chunk) {
    for (int at = 0, count; at < chunk.length(); at += count) {
      count = size(chunk, at);
      if (partial.length() == 0 && count <= chunk.length() - at) {
        messages.handle(chunk.slice(at, at + count));
        continue;
      }
      count = Math.min(chunk.length() - at, size(partial, 0) - partial.length());
      partial.appendBuffer(chunk, at, count);
      if (partial.length() == size(partial, 0)) {
        Buffer whole = partial;
        partial = Buffer.buffer(PREFIX_BYTES);
        messages.handle(whole);
      } else if (partial.length() == PREFIX_BYTES) {
        partial = Buffer.buffer(size(partial, 0)).appendBuffer(partial);
      }
    }
  }

  /**
   * The message size with its prefix; only the prefix size if that is incomplete, or if the length
   * is over the limit, which Vert.x then rejects.
   */
  private int size(Buffer bytes, int at) {
    long length = bytes.length() - at < PREFIX_BYTES ? 0 : bytes.getUnsignedInt(at + 1);
    return PREFIX_BYTES + (length > maxMessageBytes ? 0 : (int) length);
  }
}
