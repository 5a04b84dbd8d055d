package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.SnapshotInfo;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.SnapshotPiece;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.time.Instant;

/**
 * Streams a snapshot file as a response body, with backpressure: the next piece is read from the
 * node only after the previous one is written. For one request, on its event loop.
 */
final class SnapshotDownload {
  private static final long PIECE_TIMEOUT_MS = 10_000;

  private final NodeClient nodes;
  private final SnapshotInfo snapshot;
  private final HttpServerRequest request;
  private final Promise<byte[]> done = Promise.promise();
  private long offset;

  SnapshotDownload(NodeClient nodes, SnapshotInfo snapshot, HttpServerRequest request) {
    this.nodes = nodes;
    this.snapshot = snapshot;
    this.request = request;
  }

  /** Completes when the client has the whole file. */
  Future<byte[]> start() {
    next();
    return done.future();
  }

  private void next() {
    SnapshotRequest piece =
        SnapshotRequest.newBuilder()
            .setGroupId(snapshot.groupId())
            .setSnapshotId(snapshot.snapshotId())
            .setCreatedAtMs(Instant.parse(snapshot.createdAt()).toEpochMilli())
            .setOffset(offset)
            .build();
    nodes
        .callAside(snapshot.nodeId(), Methods.NODE_READ_SNAPSHOT, piece, PIECE_TIMEOUT_MS)
        .compose(this::write)
        .onComplete(
            written -> {
              if (request.response().ended()) {
                done.complete(new byte[0]);
              } else {
                next();
              }
            },
            done::fail);
  }

  private Future<Void> write(SnapshotPiece piece) {
    HttpServerResponse response = request.response();
    if (piece.getContent().isEmpty()) {
      throw ErrorCode.SNAPSHOT_DAMAGED.error("the file is truncated");
    }
    if (offset == 0) {
      response
          .putHeader(HttpHeaders.CONTENT_TYPE, "application/octet-stream")
          .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
          .putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(snapshot.sizeBytes()));
    }
    if (request.method().equals(HttpMethod.HEAD)) {
      return response.end();
    }
    offset += piece.getContent().size();
    Buffer content = Buffer.buffer(piece.getContent().toByteArray());
    return offset < snapshot.sizeBytes() ? response.write(content) : response.end(content);
  }
}
