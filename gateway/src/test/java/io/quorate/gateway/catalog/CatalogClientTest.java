package io.quorate.gateway.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.RotateSigningKeyRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class CatalogClientTest {
  private record Call(String nodeId, Promise<?> reply, long timeoutMs) {}

  private final Queue<Call> calls = new ArrayDeque<>();
  private final CatalogClient client =
      new CatalogClient(
          new NodeClient() {
            @Override
            public <Q, R> Future<R> call(
                String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
              Promise<R> reply = Promise.promise();
              calls.add(new Call(nodeId, reply, timeoutMs));
              return reply.future();
            }
          },
          new TestCatalogs(
              CatalogView.newBuilder()
                  .addGroups(
                      GroupRecord.newBuilder()
                          .setGroupId("meta")
                          .addAllReplicas(List.of("n1", "n2", "n3")))
                  .build()),
          0);

  @Test
  void aConcurrentSuccessMakesNoRequestSkipTheLeader() {
    Future<?> slow = client.list("", "", 1);
    Call delayed = calls.remove();
    Future<?> fast = client.list("", "", 1);
    replyAtN2(Promise::complete);

    calls.add(delayed);
    replyAtN2(Promise::complete);

    assertThat(List.of(fast, slow)).allMatch(Future::succeeded);
  }

  @Test
  void theLeadersOwnErrorIsReturned() {
    Future<?> read = client.list("", "", 1);

    replyAtN2(reply -> reply.fail(ErrorCode.OVERLOADED.error("queue full")));

    assertThat(read.cause()).hasMessageContaining("queue full");
  }

  @Test
  void aRotationHasTimeToGenerateItsKey() {
    var _ =
        client.change(
            Actor.getDefaultInstance(),
            CatalogChange.newBuilder()
                .setRotateSigningKey(RotateSigningKeyRequest.getDefaultInstance()));

    assertThat(calls.remove().timeoutMs()).isGreaterThanOrEqualTo(60_000);
  }

  private void replyAtN2(Consumer<Promise<?>> leader) {
    while (!calls.isEmpty()) {
      Call call = calls.remove();
      if (call.nodeId().equals("n2")) {
        leader.accept(call.reply());
      } else {
        call.reply().fail(ErrorCode.NOT_LEADER.error("n2 leads"));
      }
    }
  }
}
