package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.v1.PutRequest;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** {@code Watch/Watch} called directly at a storage node. */
class WatchServiceTest extends SingleNodeTest {

  private void put(String key, String value) {
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    call(PublicMethods.KV_PUT, request);
  }

  private List<WatchResponse> watch(WatchRequest.Builder request, Predicate<List<String>> enough) {
    return cluster
        .calls()
        .until(
            cluster.addressOf("n1"),
            PublicMethods.WATCH,
            request.build(),
            owner(),
            heard -> enough.test(shown(heard)));
  }

  private static List<String> shown(List<WatchResponse> responses) {
    List<String> shown = new ArrayList<>();
    for (WatchResponse response : responses) {
      response
          .getTransactionsList()
          .forEach(txn ->
              txn.getChangesList()
                  .forEach(change ->
                      shown.add(
                          change.getKey().toStringUtf8()
                              + "="
                              + change.getPut().getValue().toStringUtf8())));
    }
    return shown;
  }

  @Test
  void deliversChangesAndResumesOverAllGroups() throws Exception {
    CompletableFuture<List<WatchResponse>> heard = new CompletableFuture<>();
    Thread watcher =
        new Thread(() ->
            heard.complete(
                watch(WatchRequest.newBuilder().setPrefix(bytes("w")), txn -> txn.size() >= 4)));
    // Begin before the watch and go on after it: what comes in between is not to be lost.
    watcher.start();
    List<String> all = new ArrayList<>();
    for (int i = 0; !heard.isDone(); i++) {
      put("w" + i, "v");
      all.add("w" + i + "=v");
    }
    List<WatchResponse> responses = heard.get(20, TimeUnit.SECONDS);
    assertThat(responses.get(0).getTransactionsCount()).isZero();
    String token = responses.get(responses.size() - 1).getResumeToken();
    put("w-last", "v");
    List<WatchResponse> first =
        watch(
            WatchRequest.newBuilder()
                .setPrefix(bytes("w"))
                .setResumeToken(responses.get(0).getResumeToken()),
            txn -> txn.containsAll(shown(responses)));
    List<WatchResponse> rest =
        watch(
            WatchRequest.newBuilder().setPrefix(bytes("w")).setResumeToken(token),
            txn -> !txn.isEmpty());
    assertThat(shown(first)).doesNotHaveDuplicates();
    assertThat(shown(rest)).doesNotContainAnyElementsOf(shown(responses));
    assertThat(all).containsAll(shown(responses));
  }

  @Test
  void aWatchDoesNotResumeBeforeItsTenantsCompaction() {
    WatchRequest.Builder request = WatchRequest.newBuilder().setKey(bytes("secret"));
    String token = watch(request, txn -> true).get(0).getResumeToken();
    put("secret", "old");
    put("secret", "new");
    for (ShardRangeRecord route : catalog.getRoutesList()) {
      Operation compact =
          new Operation.Revise(
              route.getTenantId(),
              route.getFirstShard(),
              catalog.getEpoch(),
              Operation.Revise.Action.COMPACT,
              0);
      var _ =
          cluster
              .group("n1", route.getGroupId())
              .orElseThrow()
              .propose(new Command.Data(compact))
              .toCompletableFuture()
              .join();
    }

    assertRefused(request.setResumeToken(token), "revision_compacted");
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  void refusesWithCodes() {
    assertThatThrownBy(
            () -> call(PublicMethods.WATCH, WatchRequest.newBuilder().setAtomic(true).build()))
        .hasMessageStartingWith("UNIMPLEMENTED")
        .hasMessageContaining("atomic");
    assertRefused(WatchRequest.newBuilder().setResumeToken("x"), "resume_token_invalid");
    assertRefused(
        WatchRequest.newBuilder().setKey(bytes("a")).setPrefix(bytes("b")), "invalid_argument");
    assertRefused(
        WatchRequest.newBuilder().setKey(bytes("a")).setStartRevision(1L << 40),
        "revision_in_future");
    assertRefused(WatchRequest.newBuilder().setStartRevision(1), "invalid_argument");
    assertThatThrownBy(() ->
            cluster
                .calls()
                .all(
                    cluster.addressOf("n1"),
                    PublicMethods.WATCH,
                    WatchRequest.getDefaultInstance(),
                    Map.of()))
        .isInstanceOfSatisfying(
            Refused.class, e -> assertThat(e.code()).isEqualTo("unauthenticated"));
  }

  private void assertRefused(WatchRequest.Builder request, String code) {
    assertRefused(PublicMethods.WATCH, request.build(), code);
  }
}
