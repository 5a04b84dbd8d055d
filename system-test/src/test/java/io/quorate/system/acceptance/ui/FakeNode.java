package io.quorate.system.acceptance.ui;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.internal.v1.TransferLeaderResponse;
import io.quorate.internal.v1.UserRecord;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Method;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A storage node's port that serves the catalog, status and operations of {@link FakeStorage}. */
final class FakeNode {
  private static final String BACKUP =
      """
      {"format":1,"backup_id":"acme-20261231-3f9a1c-12","cluster_id":"c","tenant":"acme","shards":16,
       "created_at":"2026-12-31T03:00:00Z","keys":1234567,"size_bytes":987654321,"scheduled":true,
       "parts":[]}
      """;

  private final Vertx vertx;
  private final String nodeId;
  private final FakeStorage storage;
  private @Nullable HttpServer server;
  private int port;
  private volatile boolean stalled;

  FakeNode(Vertx vertx, String nodeId, FakeStorage storage) {
    this.vertx = vertx;
    this.nodeId = nodeId;
    this.storage = storage;
  }

  int port() {
    return port;
  }

  void stall(boolean stalled) {
    this.stalled = stalled;
  }

  void start() {
    GrpcServer grpc = GrpcServer.server(vertx);
    grpc.callHandler(Methods.CATALOG_WATCH.server(), this::watch);
    serve(grpc, Methods.CATALOG_LOOKUP_USER, (LookupUserRequest q) -> lookup(q));
    serve(
        grpc,
        Methods.CATALOG_LIST,
        (ListCatalogRequest q) -> Optional.of(ListCatalogResponse.getDefaultInstance()));
    serve(
        grpc,
        Methods.CATALOG_CHANGE,
        (CatalogChange q) -> Optional.of(storage.identity().change(q)));
    serve(grpc, Methods.NODE_STATUS, (StatusRequest q) -> status());
    serve(grpc, Methods.NODE_TRANSFER_LEADER, (TransferLeaderRequest q) -> transfer(q));
    serve(grpc, Methods.NODE_CREATE_SNAPSHOT, (CreateSnapshotRequest q) -> snapshot(q));
    serve(grpc, Methods.NODE_LIST_SNAPSHOTS, (ListSnapshotsRequest q) -> snapshots(q));
    serve(grpc, Methods.NODE_SCRUB, q -> Optional.of(storage.scrub(q, nodeId)));
    serve(
        grpc,
        Methods.NODE_LIST_BACKUPS,
        (BackupRequest q) ->
            Optional.of(
                BackupList.newBuilder().addManifests(ByteString.copyFromUtf8(BACKUP)).build()));
    server =
        vertx
            .createHttpServer()
            .requestHandler(grpc)
            .listen(port, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    port = server.actualPort();
  }

  void kill() {
    HttpServer opened = server;
    if (opened != null) {
      opened.close().toCompletionStage().toCompletableFuture().join();
      server = null;
    }
  }

  private <Q, R> void serve(GrpcServer grpc, Method<Q, R> method, Function<Q, Optional<R>> answer) {
    grpc.callHandler(
        method.server(),
        request ->
            request.handler(
                message -> {
                  if (!stalled) {
                    answer(request.response(), message, answer);
                  }
                }));
  }

  private static <Q, R> void answer(
      GrpcServerResponse<Q, R> response, Q message, Function<Q, Optional<R>> answer) {
    try {
      answer
          .apply(message)
          .ifPresentOrElse(response::end, () -> response.status(GrpcStatus.NOT_FOUND).end());
    } catch (QuorateException refused) {
      response.trailers().set("quorate-code", refused.code().code());
      response.status(GrpcStatus.valueOf(refused.code().grpcStatus())).end();
    }
  }

  private void watch(GrpcServerRequest<WatchCatalogRequest, CatalogView> request) {
    request.handler(
        message -> {
          if (!stalled && message.getKnownRevision() < storage.catalog().getRevision()) {
            request.response().write(storage.catalog());
          }
        });
  }

  private Optional<UserRecord> lookup(LookupUserRequest request) {
    return storage.user(request.getTenant(), request.getUsername());
  }

  private Optional<NodeStatus> status() {
    return Optional.of(storage.status(nodeId));
  }

  private Optional<TransferLeaderResponse> transfer(TransferLeaderRequest request) {
    String leader = storage.transfer(request.getGroupId(), request.getTargetNodeId());
    return Optional.of(TransferLeaderResponse.newBuilder().setLeaderId(leader).build());
  }

  private Optional<SnapshotInfo> snapshot(CreateSnapshotRequest request) {
    return Optional.of(storage.snapshot(request.getGroupId(), nodeId));
  }

  private Optional<ListSnapshotsResponse> snapshots(ListSnapshotsRequest request) {
    return Optional.of(storage.snapshots(request.getGroupId(), nodeId));
  }
}
