package io.quorate.gateway.server;

import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.GrpcRequests;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.internal.http.HttpServerRequestWrapper;
import org.jspecify.annotations.Nullable;

/**
 * Charges the incomplete message of a gRPC call to its tenant's budget of request bodies. Vert.x
 * limits only the size of each message. On its event loop only.
 */
final class GrpcUploads extends HttpServerRequestWrapper {
  private final Exchange exchange;
  private final BufferBudget.Share room;
  private int prefixBytes;

  /** The bytes that the current message lacks, once its prefix is complete. */
  private long missing;

  private long charged;
  private boolean isOver;

  GrpcUploads(Exchange exchange, BufferBudget.Share room) {
    super((HttpServerRequestInternal) exchange.request());
    this.exchange = exchange;
    this.room = room;
  }

  @Override
  public HttpServerRequest handler(@Nullable Handler<Buffer> next) {
    return super.handler(next == null ? null : chunk -> arrived(chunk, next));
  }

  private void arrived(Buffer chunk, Handler<Buffer> next) {
    if (isOver) {
      return;
    }
    int incomplete = skipMessages(chunk);
    if (incomplete == 0 || room.reserve(incomplete)) {
      charged += incomplete;
      next.handle(chunk);
      return;
    }
    close();
    if (!response().headWritten()) {
      exchange.refuseCall(
          ErrorCode.OVERLOADED.error(
              "this gateway's buffer for request bodies is full; retry later"));
    } else {
      Exchange.abort(response());
    }
  }

  /** Returns how many bytes at the end of a chunk belong to an incomplete message. */
  private int skipMessages(Buffer chunk) {
    int completeUpTo = 0;
    for (int at = 0; at < chunk.length(); ) {
      if (prefixBytes < GrpcRequests.PREFIX_BYTES) {
        // The first byte is the compression flag.
        missing = prefixBytes++ == 0 ? 0 : (missing << Byte.SIZE) | chunk.getUnsignedByte(at);
        at++;
      } else {
        int taken = (int) Math.min(missing, chunk.length() - at);
        missing -= taken;
        at += taken;
      }
      if (prefixBytes == GrpcRequests.PREFIX_BYTES && missing == 0) {
        prefixBytes = 0;
        completeUpTo = at;
        release();
      }
    }
    return chunk.length() - completeUpTo;
  }

  /** Releases the charge, and drops what arrives from now on. */
  void close() {
    isOver = true;
    release();
  }

  private void release() {
    room.release(charged);
    charged = 0;
  }
}
