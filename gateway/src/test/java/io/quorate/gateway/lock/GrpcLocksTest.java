package io.quorate.gateway.lock;

import static io.quorate.gateway.fake.Eventually.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaderResponse;
import io.quorate.v1.LockGetRequest;
import io.quorate.v1.LockGetResponse;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.QueuePlace;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.UnlockRequest;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code quorate.v1.Lock} and {@code Election} beside HTTP: the same queues, the same tokens. */
final class GrpcLocksTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static EdgeFixture edge;
  private static GrpcClient client;

  @BeforeAll
  static void start() {
    edge = EdgeFixture.start();
    client = GrpcClient.client(VERTX);
  }

  @AfterAll
  static void stop() {
    edge.close();
    VERTX.close().toCompletionStage().toCompletableFuture().join();
  }

  /** What a call answers: its messages, and at last its status with our code. */
  private static final class Called<Q, R> {
    final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
    final CompletableFuture<GrpcClientRequest<Q, R>> call = new CompletableFuture<>();

    Object next() throws InterruptedException {
      Object next = heard.poll(60, TimeUnit.SECONDS);
      assertThat(next).isNotNull();
      return next;
    }

    void cancel() {
      GrpcClientRequest<Q, R> sent = call.join();
      VERTX.runOnContext(_ -> sent.cancel());
    }
  }

  private static <Q, R> Called<Q, R> call(Method<Q, R> method, Q message) {
    return call(method, message, EdgeFixture.OWNER, 0);
  }

  private static <Q, R> Called<Q, R> call(
      Method<Q, R> method, Q message, String token, long timeoutMs) {
    Called<Q, R> called = new Called<>();
    client
        .request(SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1"), method.client())
        .onSuccess(call -> {
          call.headers().set("authorization", token);
          if (timeoutMs > 0) {
            call.timeout(timeoutMs, TimeUnit.MILLISECONDS);
          }
          call.exceptionHandler(failure -> {});
          call.response()
              .onSuccess(response -> {
                response.handler(called.heard::add);
                response.endHandler(end -> {
                  String late = response.trailers().get("quorate-code");
                  String code = late != null ? late : response.headers().get("quorate-code");
                  called.heard.add(response.status().name() + " " + code);
                });
              });
          call.end(message);
          called.call.complete(call);
        });
    return called;
  }

  private static LockRequest.Builder lock(String name) {
    return LockRequest.newBuilder().setName(ByteString.copyFromUtf8(name));
  }

  private static QueuePlace taken(LockRequest.Builder request) throws InterruptedException {
    return ((LockResponse) call(PublicMethods.LOCK, request.build()).next()).getHolder();
  }

  private static LockGetResponse queue(String name) {
    LockGetRequest request =
        LockGetRequest.newBuilder().setName(ByteString.copyFromUtf8(name)).build();
    try {
      return (LockGetResponse) call(PublicMethods.LOCK_GET, request).next();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void theQueueIsThatOfHttp() throws InterruptedException {
    QueuePlace holder = taken(lock("both").setTtlMs(60_000));
    String shown =
        RawHttp.once(edge.port(), "GET", "/v1/locks/both", EdgeFixture.OWNER, null).text();
    assertThat(new JsonObject(shown).getJsonObject("holder").getLong("fencing_token"))
        .isEqualTo(holder.getFencingToken());
    assertThat(call(PublicMethods.LOCK, lock("both").setTtlMs(60_000).build()).next())
        .isEqualTo("ABORTED lock_held");
    var waits = call(PublicMethods.LOCK, lock("both").setTtlMs(60_000).setWaitMs(20_000).build());
    until(() -> queue("both").getWaiting() == 1);
    assertThat(queue("both").getHolder().getAddress()).isEqualTo("127.0.0.1");
    assertThat(queue("both").getQueue(0).getAddress()).isEqualTo("127.0.0.1");
    long waiting = queue("both").getQueue(0).getFencingToken();
    UnlockRequest unlock =
        UnlockRequest.newBuilder()
            .setName(ByteString.copyFromUtf8("both"))
            .setLease(holder.getLease())
            .build();
    call(PublicMethods.UNLOCK, unlock).next();
    QueuePlace next = ((LockResponse) waits.next()).getHolder();
    assertThat(next.getFencingToken()).isEqualTo(waiting).isGreaterThan(holder.getFencingToken());
    assertThat(call(PublicMethods.UNLOCK, unlock).next()).isEqualTo("NOT_FOUND lock_not_held");
  }

  @Test
  void aCallThatIsCancelledGivesItsPlaceUp() throws InterruptedException {
    taken(lock("cancelled").setTtlMs(60_000));
    var waits =
        call(PublicMethods.LOCK, lock("cancelled").setTtlMs(60_000).setWaitMs(20_000).build());
    until(() -> queue("cancelled").getWaiting() == 1);
    waits.cancel();
    until(() -> queue("cancelled").getWaiting() == 0);
  }

  @Test
  void theDeadlineBoundsTheWait() throws InterruptedException {
    taken(lock("deadline").setTtlMs(60_000));
    LockRequest request = lock("deadline").setTtlMs(60_000).setWaitMs(20_000).build();
    call(PublicMethods.LOCK, request, EdgeFixture.OWNER, 1_000);
    until(() -> queue("deadline").getWaiting() == 1);
    until(() -> queue("deadline").getWaiting() == 0);
  }

  @Test
  void whatIsWrongIsToldByACode() throws InterruptedException {
    assertThat(call(PublicMethods.LOCK, lock("").setTtlMs(5_000).build()).next())
        .isEqualTo("INVALID_ARGUMENT invalid_argument");
    assertThat(call(PublicMethods.LOCK, lock("w").build()).next())
        .isEqualTo("INVALID_ARGUMENT invalid_argument");
    assertThat(
            call(PublicMethods.LOCK, lock("w").setTtlMs(5_000).setWaitMs(99_999_999).build())
                .next())
        .isEqualTo("INVALID_ARGUMENT invalid_argument");
    assertThat(call(PublicMethods.LOCK, lock("w").setTtlMs(1).build()).next())
        .isEqualTo("INVALID_ARGUMENT ttl_invalid");
    assertThat(call(PublicMethods.LOCK, lock("w").setLease(7).build()).next())
        .isEqualTo("NOT_FOUND lease_not_found");
    assertThat(
            call(PublicMethods.LOCK, lock("w").setTtlMs(5_000).build(), EdgeFixture.READER, 0)
                .next())
        .isEqualTo("PERMISSION_DENIED permission_denied");
  }

  private static CampaignRequest.Builder campaign(String name, String value) {
    return CampaignRequest.newBuilder()
        .setName(ByteString.copyFromUtf8(name))
        .setValue(ByteString.copyFromUtf8(value))
        .setTtlMs(60_000);
  }

  private static String told(Called<LeaderRequest, LeaderResponse> observed)
      throws InterruptedException {
    LeaderResponse next = (LeaderResponse) observed.next();
    return next.hasLeader()
        ? next.getLeader().getFencingToken() + " " + next.getValue().toStringUtf8()
        : "nobody";
  }

  @Test
  void anObserverIsToldEachLeaderAndWhatItProclaims() throws InterruptedException {
    ByteString name = ByteString.copyFromUtf8("seen");
    LeaderRequest who = LeaderRequest.newBuilder().setName(name).build();
    var observed = call(PublicMethods.OBSERVE, who);
    assertThat(told(observed)).isEqualTo("nobody");
    QueuePlace one =
        ((CampaignResponse) call(PublicMethods.CAMPAIGN, campaign("seen", "one").build()).next())
            .getLeader();
    assertThat(told(observed)).isEqualTo(one.getFencingToken() + " one");
    var waits = call(PublicMethods.CAMPAIGN, campaign("seen", "two").setWaitMs(20_000).build());
    until(() -> candidates(who) == 2);
    ProclaimRequest proclaim =
        ProclaimRequest.newBuilder()
            .setName(name)
            .setLease(one.getLease())
            .setValue(ByteString.copyFromUtf8("uno"))
            .build();
    call(PublicMethods.PROCLAIM, proclaim).next();
    assertThat(told(observed)).isEqualTo(one.getFencingToken() + " uno");
    var late = call(PublicMethods.OBSERVE, who);
    assertThat(told(late)).isEqualTo(one.getFencingToken() + " uno");
    call(
            PublicMethods.RESIGN,
            ResignRequest.newBuilder().setName(name).setLease(one.getLease()).build())
        .next();
    QueuePlace two = ((CampaignResponse) waits.next()).getLeader();
    assertThat(told(observed)).isEqualTo(two.getFencingToken() + " two");
    assertThat(told(late)).isEqualTo(two.getFencingToken() + " two");
    assertThat(call(PublicMethods.PROCLAIM, proclaim).next())
        .isEqualTo("NOT_FOUND not_a_candidate");
    call(
            PublicMethods.RESIGN,
            ResignRequest.newBuilder().setName(name).setLease(two.getLease()).build())
        .next();
    assertThat(told(observed)).isEqualTo("nobody");
    assertThat(told(late)).isEqualTo("nobody");
    observed.cancel();
    late.cancel();
  }

  private static int candidates(LeaderRequest who) {
    try {
      return ((LeaderResponse) call(PublicMethods.LEADER, who).next()).getCandidates();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anObserverIsHeldToItsRights() throws InterruptedException {
    LeaderRequest who =
        LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("rights")).build();
    assertThat(call(PublicMethods.OBSERVE, who, "Bearer nobody", 0).next())
        .isEqualTo("UNAUTHENTICATED unauthenticated");
    var observed = call(PublicMethods.OBSERVE, who, EdgeFixture.fleeting(), 0);
    assertThat(told(observed)).isEqualTo("nobody");
    assertThat(observed.next()).isEqualTo("UNAUTHENTICATED token_expired");
  }
}
