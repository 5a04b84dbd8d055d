package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.model.access.Authorizer;
import io.quorate.model.scan.ScanMessages;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** {@code Kv/Scan}: a whole range as a stream, with backpressure from its reader. */
public final class GrpcScan {
  private static final int CHUNK_ROWS = 512;
  private static final long CHUNK_BYTES = 256 << 10;

  private final GrpcCall<ScanResponse> call;
  private final ScanRange range;
  private final Listing listing;
  private final Scanner scanner;
  private final long endNanos;
  private long left;
  private int chargedRequests;
  private boolean begun;
  private Future<Void> sent = Future.succeededFuture();

  private GrpcScan(GrpcCall<ScanResponse> call, ScanRequest request) {
    DataPlane plane = call.plane();
    long timeoutMs = GrpcCall.timeoutMs(call.exchange());
    this.call = call;
    this.range = ScanMessages.range(request);
    Authorizer.requireRead(call.caller(), range.start(), range.end());
    int tenantId = call.caller().tenantId();
    this.listing = Listing.of(request);
    this.scanner =
        new Scanner(
            plane.dispatcher(),
            tenantId,
            range,
            request.getStale(),
            null,
            readPoint(request, plane.dispatcher(), tenantId, range),
            listing);
    this.left = ScanMessages.limit(request);
    this.endNanos = timeoutMs <= 0 ? Long.MAX_VALUE : plane.nanoTime() + timeoutMs * 1_000_000;
  }

  public static void bind(GrpcMethods methods) {
    methods.streaming(
        PublicMethods.KV_SCAN,
        Permission.DATA_READ,
        (call, request) -> new GrpcScan(call, request).next());
  }

  private static @Nullable ReadPoint readPoint(
      ScanRequest request, Dispatcher dispatcher, int tenantId, ScanRange range) {
    if (request.getBefore().isEmpty()) {
      if (ScanMessages.isSnapshot(request)) {
        return new ReadPoint.Snapshot(true);
      }
      return request.getStale() ? null : ReadPoint.byDefault(dispatcher, tenantId, range);
    }
    if (request.getStale() || request.getSnapshot()) {
      throw QuorateException.invalidField("before", "can't be combined with stale or snapshot");
    }
    return ReadPoint.before(request.getBefore(), dispatcher.timer());
  }

  private void next() {
    if (call.reply().isOver()) {
      return;
    }
    Future.succeededFuture()
        .compose(now -> scanner.next(budget()))
        .andThen(read -> chargeFolders())
        .compose(chunk -> call.plane().toSerialize(scanner.tenantId(), chunk.rows(), chunk))
        .onComplete(this::write, call.reply()::fail);
  }

  private void chargeFolders() {
    if (listing.hasFolders()) {
      int requests = scanner.rounds() / ScanRoute.ROUNDS_PER_REQUEST;
      call.plane().rateLimit().more(call.caller().tenantId(), requests - chargedRequests);
      chargedRequests = requests;
    }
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
    if (call.reply().isOver()) {
      return;
    }
    ScanResponse.Builder message = ScanMessages.response(chunk.rows(), listing.folders());
    if (!begun) {
      begun = true;
      ScanMessages.putRevisions(message, scanner.revisions());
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
