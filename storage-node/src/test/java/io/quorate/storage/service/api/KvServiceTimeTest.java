package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.v1.PutRequest;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.quorate.v1.TxnRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.grpc.server.GrpcServer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Serves a node's groups a second time, with a cluster time that differs from the wall clock. */
final class KvServiceTimeTest extends SingleNodeTest {
  private static final long CLUSTER_TIME_MS = 1_700_000_000_000L;

  private final Vertx vertx = Vertx.vertx();
  private final List<AuditEvent> audited = new CopyOnWriteArrayList<>();
  private final RangeDeletionJournal deletions =
      new RangeDeletionJournal(events -> Future.succeededFuture(audited.addAll(events)));

  @AfterAll
  void closeServers() throws Exception {
    vertx.close().await(1, TimeUnit.MINUTES);
  }

  @Test
  void aSnapshotScanWithinOneOfSeveralGroupsHasTheClusterTime() throws Exception {
    ScanRequest request =
        ScanRequest.newBuilder()
            .setPrefix(ByteString.copyFromUtf8("{tag}/"))
            .setSnapshot(true)
            .build();

    ScanResponse first = cluster.calls().call(serve(), PublicMethods.KV_SCAN, request, owner());

    assertThat(first.getAsOfMs()).isEqualTo(CLUSTER_TIME_MS);
  }

  @Test
  void theAuditLineOfARangeDeletionHasTheClusterTime() throws Exception {
    ByteString key = ByteString.copyFromUtf8("{tag}/a");
    call(PublicMethods.KV_PUT, PutRequest.newBuilder().setKey(key).build());
    TxnRequest.Builder request = TxnRequest.newBuilder();
    request.addSuccessBuilder().getDeleteRangeBuilder().setPrefix(key);

    cluster.calls().call(serve(), PublicMethods.KV_TXN, request.build(), owner());

    deletions.flush();
    assertThat(audited).extracting(AuditEvent::getTimeMs).containsExactly(CLUSTER_TIME_MS - 1);
  }

  /** Returns the server's address. */
  private String serve() throws Exception {
    CatalogFeed feed = new CatalogFeed();
    feed.publish(catalog);
    feed.confirm(catalog, System.nanoTime(), catalog.getRevision());
    GrpcServer grpc = GrpcServer.server(vertx);
    new KvService(
            feed,
            new NodeGroups(),
            deletions,
            (groups, tenant) ->
                CompletableFuture.failedStage(new AssertionError("it needs no cut")),
            System::currentTimeMillis,
            () -> CLUSTER_TIME_MS,
            new MemoryBudget(MemoryBudget.MIN_BYTES),
            new SimpleMeterRegistry())
        .bind(grpc);
    HttpServer server =
        vertx.createHttpServer(new HttpServerOptions().setHost("127.0.0.1").setPort(0));
    return "127.0.0.1:"
        + new PortGuard(PortGuard.Bounds.OPERATORS)
            .listen(server, connection -> {}, grpc)
            .await(1, TimeUnit.MINUTES)
            .actualPort();
  }

  private final class NodeGroups implements Groups {
    @Override
    public Optional<Group> serving(String groupId) {
      return cluster.group("n1", groupId);
    }

    @Override
    public String whyNotServing(String groupId) {
      return "the node does not serve it";
    }
  }
}
