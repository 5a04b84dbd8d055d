package io.quorate.storage.service.api;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.group.ResultSizes;
import io.quorate.storage.platform.memory.MemoryAccount;

/**
 * The memory of the read results that one direct call has not sent yet. The calls of a tenant share
 * one account, so clients that don't read their responses delay only their own tenant. Thread-safe.
 */
final class CallMemory implements AutoCloseable {
  /** Smaller results are not counted: the call's own objects take about as much. */
  private static final long COUNTED_BYTES = 4 << 10;

  private final MemoryAccount tenant;
  private final MemoryAccount call;

  CallMemory(MemoryAccount tenant) {
    this.tenant = tenant;
    this.call = tenant.child();
  }

  /** The bytes that {@link #admit} reserves for a reply. */
  static long bytesOf(Reply<ReadResult> reply) {
    long bytes = 0;
    if (reply instanceof Reply.Results<ReadResult> results) {
      for (ReadResult result : results.results()) {
        bytes += ResultSizes.of(result);
      }
    }
    return bytes < COUNTED_BYTES ? 0 : bytes;
  }

  /** Reserves the memory of a reply and returns it, or returns {@code overloaded} in its place. */
  Reply<ReadResult> admit(Reply<ReadResult> reply) {
    long bytes = bytesOf(reply);
    if (bytes == 0) {
      return reply;
    }
    if (!tenant.admits(bytes, false)) {
      return new Reply.Failed<>(
          ErrorCode.OVERLOADED, "the node's response buffers are full; retry later");
    }
    call.reserve(bytes);
    return reply;
  }

  void release(long bytes) {
    if (bytes > 0) {
      call.release(bytes);
    }
  }

  @Override
  public void close() {
    call.close();
  }
}
