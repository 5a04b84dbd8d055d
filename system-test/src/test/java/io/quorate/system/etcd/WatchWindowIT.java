package io.quorate.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Session;
import io.quorate.system.move.Moves;
import io.quorate.testreport.LongTest;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A tenant's history window and compaction limit its watches in every API, also after a move. */
@LongTest
final class WatchWindowIT {
  @AutoClose private EtcdCluster etcd;
  @AutoClose private Moves moves;
  @AutoClose private QuorateClient owner;
  @AutoClose private EtcdClient etcdClient;
  @AutoClose private KvApi http;
  @AutoClose private final NodeCalls grpc = new NodeCalls("", Optional.empty());
  private Session session;

  private void start() throws Exception {
    etcd =
        EtcdCluster.start(
            "watch-window", new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine());
    moves = new Moves(etcd.cluster().client("system"));
    etcd.createTenant("short");
    etcd.staff("tenant update short --history-window 10s").orFail();
    moves.move("short", "g1");
    session = new Session(etcd.cluster().url(), "short", "ann", EtcdCluster.PASSWORD);
    http = new KvApi(etcd.cluster().url(), session);
    owner = QuorateClient.builder(etcd.cluster().url()).build();
    var _ = owner.auth().login("short", "ann", EtcdCluster.PASSWORD);
    etcdClient = etcd.client();
    etcdClient.signIn("short/ann", EtcdCluster.PASSWORD);
  }

  @Test
  void onlyChangesOutsideTheHistoryEndAWatch() throws Exception {
    start();
    String quietToken = "g1:" + etcdClient.put("quiet", "old");
    try (Watch idle = owner.kv().watch(io.quorate.client.WatchRequest.key(bytes("quiet")))) {
      long old = writeAndOutwaitTheWindow();
      assertRejected("g1", old);
      // A client that has listed the keys again must be able to start at the revision of that list.
      long last = owner.kv().get("busy").orElseThrow().modRevision();
      assertThat(firstEtcdResponse(last).getEventsList()).hasSize(1);

      moves.move("short", "g2");
      long moved = writeAndOutwaitTheWindow();
      assertRejected("g1", old);
      assertRejected("g2", moved);

      etcdClient.put("quiet", "new");
      assertThat(idle.next(Await.PATIENCE).orElseThrow().changes().get(0).put().valueText())
          .isEqualTo("new");
      for (String address : grpcAddresses()) {
        assertThat(firstValue(address, request("quiet").setResumeToken(quietToken)))
            .isEqualTo("new");
      }
    }

    etcd.staff("tenant update short --history-window 5m").orFail();
    long compacted = etcdClient.put("busy", "secret");
    etcdClient.put("busy", "public");
    moves.move("short", "g1");
    etcdClient.put("busy", "latest");
    assertThat(firstValue(grpcAddresses().get(0), request("busy").setStartRevision(compacted)))
        .isEqualTo("secret");
    owner.kv().compact(0);
    assertRejected("g2", compacted);
  }

  /** Returns the revision of a version of the key {@code busy} that a get can no longer read. */
  private long writeAndOutwaitTheWindow() throws InterruptedException {
    long revision = etcdClient.put("busy", "first");
    etcdClient.put("busy", "second");
    var _ =
        Await.until(
            "the window has passed",
            Duration.ofMinutes(1),
            () -> http.send("GET", "/v1/kv/busy?revision=" + revision, new byte[0]).status(),
            status -> status == 410);
    return revision;
  }

  private void assertRejected(String groupId, long revision) throws Exception {
    String token = groupId + ":" + (revision - 1);
    for (String address : grpcAddresses()) {
      assertThatThrownBy(() -> firstValue(address, request("busy").setResumeToken(token)))
          .hasMessageContaining("compacted");
      assertThatThrownBy(() -> firstValue(address, request("busy").setStartRevision(revision)))
          .hasMessageContaining("compacted");
    }
    for (String start : List.of("after=" + token, "start_revision=" + revision)) {
      assertThat(http.send("GET", "/v1/watch?key=busy&" + start, new byte[0]).status())
          .isEqualTo(410);
    }
    assertThat(firstEtcdResponse(revision).getCompactRevision()).isGreaterThan(revision);
  }

  private io.quorate.etcd.v3.WatchResponse firstEtcdResponse(long revision) throws Exception {
    try (var stream = etcdClient.watches()) {
      stream.send(
          io.quorate.etcd.v3.WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(EtcdClient.bytes("busy"))
                      .setStartRevision(revision)));
      assertThat(stream.poll(Await.PATIENCE).orElseThrow().getCreated()).isTrue();
      return stream.poll(Await.PATIENCE).orElseThrow();
    }
  }

  /** The gateway's and the node's. */
  private List<String> grpcAddresses() {
    return List.of(etcd.cluster().url().getAuthority(), etcd.cluster().address("n1"));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static WatchRequest.Builder request(String key) {
    return WatchRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  private String firstValue(String address, WatchRequest.Builder request) throws IOException {
    List<WatchResponse> responses =
        grpc.until(
            address,
            PublicMethods.WATCH,
            request.build(),
            Map.of("authorization", session.authorization()),
            all -> all.stream().anyMatch(response -> response.getTransactionsCount() > 0));
    return responses.stream()
        .flatMap(response -> response.getTransactionsList().stream())
        .findFirst()
        .orElseThrow()
        .getChanges(0)
        .getPut()
        .getValue()
        .toStringUtf8();
  }
}
