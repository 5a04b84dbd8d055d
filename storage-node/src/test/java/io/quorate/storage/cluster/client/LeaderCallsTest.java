package io.quorate.storage.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.NotLeaderException;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.server.GrpcServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How {@link LeaderCalls} and {@link MetaCalls} on n1 find the leader among four nodes. */
final class LeaderCallsTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
  private static final UsageReport REQUEST = UsageReport.getDefaultInstance();
  private static final long TIMEOUT_MS = 30_000;

  private final Vertx vertx = Vertx.vertx();
  private final PeerClient client =
      new PeerClient(vertx, RaftTransportOptions.httpClientOptions(), "secret");
  private final Map<String, SocketAddress> addresses = new HashMap<>();
  private final CatalogFeed feed = new CatalogFeed();
  private final List<String> called = new CopyOnWriteArrayList<>();
  private final List<String> candidates = new ArrayList<>(NODES);
  private final LeaderCalls<UsageReport, UsageTotals> calls =
      new LeaderCalls<>(
          "n1",
          new PeerCalls(vertx, client, nodeId -> List.of(addresses.get(nodeId))),
          feed,
          Methods.USAGE_REPORT,
          request -> CompletableFuture.completedStage(serve("n1")));
  private final MetaCalls meta =
      new MetaCalls(client, () -> candidates.stream().map(addresses::get).toList());
  private volatile String leader = "n4";
  private volatile boolean givesHints = true;
  private volatile boolean isOverloaded;

  @BeforeEach
  void start() {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(1);
    view.getClusterBuilder().setName("test");
    view.addGroupsBuilder().setGroupId("g1").addAllReplicas(NODES);
    for (String nodeId : NODES) {
      GrpcServer grpc = GrpcServer.server(vertx);
      InboundCall.serveInline(grpc, Methods.USAGE_REPORT, request -> serve(nodeId));
      int port =
          vertx.createHttpServer().requestHandler(grpc).listen(0, "127.0.0.1").await().actualPort();
      addresses.put(nodeId, SocketAddress.inetSocketAddress(port, "127.0.0.1"));
      view.addNodesBuilder().setNodeId(nodeId).setAddress("127.0.0.1:" + port);
    }
    feed.publish(view.build());
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void theHintsOfThisNodeAndOfOthersAreFollowed() {
    repeat(3, this::callGroup);
    leader = "n3";
    repeat(2, this::callGroup);
    assertThat(called).containsExactly("n1", "n4", "n4", "n4", "n3");
  }

  @Test
  void withoutHintsTheMembersAreTriedInTurn() {
    givesHints = false;
    repeat(5, this::callGroup);
    assertThat(called).containsExactly("n1", "n2", "n3", "n4", "n4");
  }

  @Test
  void aLeaderThatReturnedAnErrorIsNotAvoided() {
    isOverloaded = true;
    repeat(4, this::callGroup);
    assertThat(called).containsExactly("n1", "n4", "n2", "n4");
  }

  @Test
  void theLeaderOfMetaIsFoundByAHint() {
    repeat(3, this::callMeta);
    assertThat(called).containsExactly("n1", "n4", "n4");
  }

  @Test
  void aLeaderOfMetaThatIsNoLongerACandidateIsNotCalled() {
    repeat(2, this::callMeta);
    leader = "n2";
    candidates.retainAll(List.of("n2"));
    repeat(1, this::callMeta);
    assertThat(called).containsExactly("n1", "n4", "n2");
  }

  private UsageTotals serve(String nodeId) {
    called.add(nodeId);
    if (!nodeId.equals(leader)) {
      String hint = givesHints ? "127.0.0.1:" + addresses.get(leader).port() : "";
      throw new NotLeaderException("this node follows", hint);
    } else if (isOverloaded) {
      throw ErrorCode.OVERLOADED.error("the queue is full");
    }
    return UsageTotals.getDefaultInstance();
  }

  private CompletionStage<UsageTotals> callGroup() {
    return calls.call("g1", REQUEST, TIMEOUT_MS);
  }

  private CompletionStage<UsageTotals> callMeta() {
    return meta.call(Methods.USAGE_REPORT, to -> REQUEST, TIMEOUT_MS).toCompletionStage();
  }

  /** Makes calls one after the other. Their targets matter here, not their results. */
  private static void repeat(int times, Supplier<CompletionStage<UsageTotals>> call) {
    for (int i = 0; i < times; i++) {
      var _ = call.get().handle((response, failure) -> true).toCompletableFuture().join();
    }
  }
}
