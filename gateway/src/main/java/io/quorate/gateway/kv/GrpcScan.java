package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.scan.ScanRange;
import io.quorate.gateway.scan.Scanner;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.vertx.core.Future;

/** {@code Kv/Scan}: a whole range as a stream, with backpressure from its reader. */
public final class GrpcScan {
  private static final int CHUNK_ROWS = 512;
  private static final long CHUNK_BYTES = 256 << 10;

  private final GrpcCall<ScanRequest, ScanResponse> call;
  private final ScanRange range;
  private final Scanner scanner;
  private final long endNanos;
  private long left;
  private boolean begun;
  private Future<Void> sent = Future.succeededFuture();

  private GrpcScan(GrpcCall<ScanRequest, ScanResponse> call, ScanRequest request) {
    DataPlane plane = call.plane();
    long timeoutMs = call.request().timeout();
    this.call = call;
    this.range = range(request);
    Authorizer.requireRead(call.caller(), range.start(), range.end());
    if (request.getSnapshot() && request.getStale()) {
      throw invalid("set either stale or snapshot");
    }
    int tenantId = call.caller().tenantId();
    this.scanner =
        request.getSnapshot()
            ? Scanner.beginSnapshot(plane.dispatcher(), tenantId, range)
            : Scanner.begin(plane.dispatcher(), tenantId, range, request.getStale());
    this.left = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit() & 0xFFFF_FFFFL;
    this.endNanos = timeoutMs <= 0 ? Long.MAX_VALUE : plane.nanoTime() + timeoutMs * 1_000_000;
  }

  public static void bind(GrpcMethods methods) {
    methods.streaming(
        Methods.KV_SCAN,
        Permission.DATA_READ,
        (call, request) -> new GrpcScan(call, request).next());
  }

  private static ScanRange range(ScanRequest request) {
    if (request.getPrefix().isEmpty()) {
      return new ScanRange(
          request.getStart().toByteArray(),
          request.getEnd().toByteArray(),
          request.getKeysOnly(),
          request.getReverse());
    }
    if (!request.getStart().isEmpty() || !request.getEnd().isEmpty()) {
      throw invalid("give either a prefix, or start and end");
    }
    return ScanRange.ofPrefix(
        request.getPrefix().toByteArray(), request.getKeysOnly(), request.getReverse());
  }

  private void next() {
    if (call.reply().over()) {
      return;
    }
    Future.succeededFuture()
        .compose(now -> scanner.next(budget()))
        .onComplete(this::write, failure -> call.reply().fail(Scanner.failure(failure)));
  }

  /** Returns the next chunk's budget; throws if the deadline has passed or read access is lost. */
  private Scanner.Budget budget() {
    long now = call.plane().nanoTime();
    if (endNanos != Long.MAX_VALUE && now - endNanos >= 0) {
      throw ErrorCode.DEADLINE_EXCEEDED.error("the deadline has passed");
    }
    Authorizer.requireRead(call.requireStill(Permission.DATA_READ), range.start(), range.end());
    long timeoutNanos = call.plane().timeoutNanos();
    return new Scanner.Budget(
        (int) Math.min(left, CHUNK_ROWS), CHUNK_BYTES, now + timeoutNanos, timeoutNanos);
  }

  private void write(Scanner.Chunk chunk) {
    if (call.reply().over()) {
      return;
    }
    ScanResponse.Builder message = ScanResponse.newBuilder();
    for (Entry row : chunk.rows()) {
      message.addKvs(Records.message(row));
    }
    if (!begun) {
      begun = true;
      message.putAllRevisions(scanner.revisions());
      scanner.asOf().ifPresent(asOf -> message.setAsOfMs(asOf.toEpochMilli()));
    }
    left -= chunk.rows().size();
    send(message.build(), left == 0 || !chunk.more());
  }

  private void send(ScanResponse message, boolean isLast) {
    DataPlane plane = call.plane();
    int tenantId = call.caller().tenantId();
    int bytes = message.getSerializedSize();
    if (!plane.hasRoom(tenantId, bytes)) {
      call.reply().fail(DataPlane.noRoom());
      return;
    }
    Future<Void> before = sent;
    sent = isLast ? call.reply().end(message) : call.reply().send(message);
    plane.sending(tenantId, bytes, sent);
    if (!isLast) {
      before.onSuccess(gone -> next());
    }
  }
}
