package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.ClusterOperator;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Direct calls at a node while their tenant moves between its groups. */
@SlowTest
@Tag(Suite.CONTROL)
class MovedTenantTest extends SingleNodeTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  private long put(String value) {
    return call(
            PublicMethods.KV_PUT,
            PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)).build())
        .getModRevision();
  }

  private void move(String target) {
    assertThat(
            new ClusterOperator(cluster)
                .run(
                    CatalogChange.newBuilder()
                        .setMoveTenant(
                            MoveTenantRequest.newBuilder().setTenant("default").setTarget(target)))
                .getResult())
        .isEqualTo("ok");
  }

  private static List<String> values(List<WatchResponse> responses) {
    return responses.stream()
        .flatMap(response -> response.getTransactionsList().stream())
        .flatMap(txn -> txn.getChangesList().stream())
        .map(change -> change.getPut().getValue().toStringUtf8())
        .toList();
  }

  private List<WatchResponse> watch(String token, CountDownLatch open) {
    return cluster
        .calls()
        .until(
            cluster.addressOf("n1"),
            PublicMethods.WATCH,
            WatchRequest.newBuilder().setPrefix(KEY).setResumeToken(token).build(),
            owner(),
            heard -> {
              open.countDown();
              return values(heard).contains("c");
            });
  }

  @Test
  void watchesAndPastRevisionsFollowTheKey() throws Exception {
    CountDownLatch open = new CountDownLatch(1);
    CompletableFuture<List<WatchResponse>> live =
        CompletableFuture.supplyAsync(() -> watch("", open), Thread.ofPlatform().daemon()::start);
    assertThat(open.await(20, TimeUnit.SECONDS)).isTrue();
    long first = put("a");
    move("g1");
    long second = put("b");
    move("g2");
    put("c");

    List<WatchResponse> heard = live.get(20, TimeUnit.SECONDS);
    assertThat(values(heard)).containsExactly("a", "b", "c");
    assertThat(values(watch(heard.get(0).getResumeToken(), open))).containsExactly("a", "b", "c");
    assertThat(List.of(first, second))
        .map(revision ->
            call(
                    PublicMethods.KV_GET,
                    GetRequest.newBuilder().setKey(KEY).setRevision(revision).build())
                .getKv()
                .getValue()
                .toStringUtf8())
        .containsExactly("a", "b");
  }
}
