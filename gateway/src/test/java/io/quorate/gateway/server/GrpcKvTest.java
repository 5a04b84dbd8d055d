package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.model.watch.Positions;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Limits;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.BatchResult;
import io.quorate.v1.Condition;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.quorate.v1.LeaseListRequest;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.quorate.v1.TxnGet;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.WireFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code quorate.v1.Kv} and {@code Lease} on the gateway's port, beside HTTP. */
final class GrpcKvTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static EdgeFixture edge;
  private static GrpcClient client;

  private record Answer<R>(GrpcStatus status, String code, List<R> messages) {}

  @BeforeAll
  static void start() {
    edge = EdgeFixture.start(EdgeFixture.limits(20_000));
    client = GrpcClient.client(VERTX, new GrpcClientOptions().setMaxMessageSize(8 << 20));
  }

  @AfterAll
  static void stop() {
    edge.close();
    await(VERTX.close());
  }

  @Test
  void aRangeDeletionIsAudited() throws InterruptedException {
    var _ = call(PublicMethods.KV_PUT, put("{audited}/a", "one").build());
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder()
        .getDeleteRangeBuilder()
        .setPrefix(ByteString.copyFromUtf8("{audited}/"));

    assertThat(call(PublicMethods.KV_TXN, txn.build()).status()).isEqualTo(GrpcStatus.OK);

    Eventually.until(() ->
        edge.cluster().services().audited().stream()
            .anyMatch(line ->
                line.getTarget().equals("prefix/{audited}/")
                    && line.getActor().getAddress().equals("127.0.0.1")));
  }

  @Test
  void theFirstChunkOfAScanHasItsPosition() {
    ScanRequest scan = ScanRequest.newBuilder().setPrefix(bytes("position/")).build();
    ScanResponse first = call(PublicMethods.KV_SCAN, scan).messages().get(0);
    assertThat(Positions.parse(first.getPosition())).hasSize(3).isEqualTo(first.getRevisionsMap());
  }

  @Test
  void onlyAWriteInSuccessCanHaveACondition() {
    TxnOperation.Builder create = TxnOperation.newBuilder();
    create.getConditionalBuilder().getConditionBuilder().setAbsent(true);
    create.getConditionalBuilder().getWriteBuilder().getPutBuilder().setKey(bytes("conditional"));

    assertThat(
            call(PublicMethods.KV_TXN, TxnRequest.newBuilder().addFailure(create).build()).code())
        .isEqualTo("invalid_argument");
    create.getConditionalBuilder().getWriteBuilder().getGetBuilder().setKey(bytes("conditional"));
    assertThat(
            call(PublicMethods.KV_TXN, TxnRequest.newBuilder().addSuccess(create).build()).code())
        .isEqualTo("invalid_argument");
  }

  @Test
  void aReaderCanNotIncrementInABatch() {
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    batch.addOperationsBuilder().getIncrementBuilder().setKey(bytes("updated")).setBy(4);
    assertThat(call(PublicMethods.KV_BATCH, batch.build(), EdgeFixture.READER).code())
        .isEqualTo("permission_denied");
  }

  /** A storage node runs the other operations, and serves such gets. */
  @Test
  void anInvalidOperationFailsTheWholeBatch() {
    Map<GetRequest, String> codes =
        Map.of(
            get("k".repeat(Limits.MAX_KEY_BYTES + 1)), "key_too_long",
            get("a").toBuilder().setStale(true).build(), "invalid_argument",
            get("a").toBuilder().setRevision(1).build(), "invalid_argument");
    codes.forEach((invalid, code) -> {
      BatchRequest.Builder batch = BatchRequest.newBuilder();
      batch.addOperationsBuilder().setPut(put("beside-invalid", "v"));
      batch.addOperationsBuilder().setGet(invalid);
      assertThat(call(PublicMethods.KV_BATCH, batch.build()).code()).isEqualTo(code);
    });
    assertThat(call(PublicMethods.KV_GET, get("beside-invalid")).status())
        .isEqualTo(GrpcStatus.NOT_FOUND);
  }

  @Test
  void aLargeBatchIsServedBesideAnotherTenant() {
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    for (int i = 0; i < 1_000; i++) {
      batch.addOperationsBuilder().setPut(put("beside/" + i, "v".repeat(100)));
    }
    assertThat(call(PublicMethods.KV_GET, get("beside/0"), EdgeFixture.STRANGER).status())
        .isEqualTo(GrpcStatus.NOT_FOUND);

    assertThat(call(PublicMethods.KV_BATCH, batch.build()).status()).isEqualTo(GrpcStatus.OK);
    assertThat(call(PublicMethods.KV_GET, get("beside/999")).status()).isEqualTo(GrpcStatus.OK);
  }

  @Test
  void putGetDelete() {
    Answer<PutResponse> put = call(PublicMethods.KV_PUT, put("g/a", "one").build());
    assertThat(put.status()).isEqualTo(GrpcStatus.OK);
    assertThat(put.messages().get(0).getVersion()).isEqualTo(1);
    var got = call(PublicMethods.KV_GET, get("g/a"));
    assertThat(got.messages().get(0).getKv().getValue().toStringUtf8()).isEqualTo("one");
    assertThat(RawHttp.once(edge.port(), "GET", "/v1/kv/g/a", EdgeFixture.OWNER, null).text())
        .isEqualTo("one");
    var deleted =
        call(PublicMethods.KV_DELETE, DeleteRequest.newBuilder().setKey(bytes("g/a")).build());
    assertThat(deleted.messages().get(0).getDeleted()).isTrue();
    var again =
        call(PublicMethods.KV_DELETE, DeleteRequest.newBuilder().setKey(bytes("g/a")).build());
    assertThat(again.messages().get(0).getDeleted()).isFalse();
    assertThat(call(PublicMethods.KV_GET, get("g/a")).status()).isEqualTo(GrpcStatus.NOT_FOUND);
  }

  @Test
  void errorsCarryOurCode() {
    call(PublicMethods.KV_PUT, put("g/c", "one").build());
    var refused =
        call(
            PublicMethods.KV_PUT,
            put("g/c", "two").setCondition(Condition.newBuilder().setAbsent(true)).build());
    assertThat(refused.status()).isEqualTo(GrpcStatus.ABORTED);
    assertThat(refused.code()).isEqualTo("precondition_failed");
    assertThat(call(PublicMethods.KV_GET, get("")).code()).isEqualTo("invalid_argument");
    assertThat(call(PublicMethods.KV_GET, get("g/c"), "Bearer nobody").status())
        .isEqualTo(GrpcStatus.UNAUTHENTICATED);
    assertThat(call(PublicMethods.KV_GET, get("g/c"), null).code()).isEqualTo("unauthenticated");
    assertThat(call(PublicMethods.KV_PUT, put("g/c", "x").build(), EdgeFixture.READER).status())
        .isEqualTo(GrpcStatus.PERMISSION_DENIED);
    assertThat(call(PublicMethods.KV_GET, get("g/c"), EdgeFixture.STRANGER).status())
        .isEqualTo(GrpcStatus.NOT_FOUND);
    assertThat(call(PublicMethods.KV_PUT, put("k".repeat(5_000), "x").build()).code())
        .isEqualTo("key_too_long");
  }

  /** A call is let in at the price of one operation. */
  @Test
  void aCallHasOneMessage() {
    List<PutRequest> two = List.of(put("g/m1", "x").build(), put("g/m2", "x").build());
    Answer<PutResponse> put = callWithAll(PublicMethods.KV_PUT, two);
    assertThat(put.status()).isEqualTo(GrpcStatus.OK);
    assertThat(call(PublicMethods.KV_GET, get("g/m1")).status()).isEqualTo(GrpcStatus.OK);
    assertThat(call(PublicMethods.KV_GET, get("g/m2")).code()).isEqualTo("not_found");
    assertThat(callWithAll(PublicMethods.KV_PUT, List.of()).code()).isEqualTo("invalid_argument");
  }

  /** What it unpacks to has no bound in Vert.x. */
  @Test
  void compressedMessagesAreRefused() {
    Answer<PutResponse> packed =
        await(
            client
                .request(
                    SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1"),
                    PublicMethods.KV_PUT.client())
                .compose(request -> {
                  request.headers().set("authorization", EdgeFixture.OWNER);
                  return request
                      .encoding("gzip")
                      .send(put("g/zip", "x".repeat(100_000)).build())
                      .compose(GrpcKvTest::collect);
                }));
    assertThat(packed.status()).isEqualTo(GrpcStatus.UNIMPLEMENTED);
    assertThat(packed.code()).isEqualTo("invalid_argument");
    assertThat(call(PublicMethods.KV_GET, get("g/zip")).code()).isEqualTo("not_found");
  }

  /** Vert.x speaks more than gRPC, by other ways than those that are looked after here. */
  @Test
  void relativesOfGrpcAreNotSpoken() {
    for (String relative : List.of("grpc-web", "grpc-web+proto", "grpc-web-text")) {
      try (RawHttp http = new RawHttp(edge.port())) {
        http.write(
            String.join(
                    "\r\n",
                    "POST /quorate.v1.Kv/Get HTTP/1.1",
                    "Host: test",
                    "Authorization: " + EdgeFixture.OWNER,
                    "Content-Type: application/" + relative,
                    "Content-Length: 0",
                    "",
                    "")
                .getBytes(StandardCharsets.ISO_8859_1));
        assertThat(http.read(false).status()).isEqualTo(415);
      }
    }
  }

  @Test
  void aMessageThatIsTooLargeIsRefused() {
    ByteString value = ByteString.copyFrom(new byte[5 << 20]);
    PutRequest request = PutRequest.newBuilder().setKey(bytes("g/m3")).setValue(value).build();
    assertThat(call(PublicMethods.KV_PUT, request).code()).isEqualTo("payload_too_large");
  }

  @Test
  void largestValuesPass() {
    ByteString value = ByteString.copyFrom(new byte[1 << 20]);
    PutRequest request = PutRequest.newBuilder().setKey(bytes("g/big")).setValue(value).build();
    assertThat(call(PublicMethods.KV_PUT, request).status()).isEqualTo(GrpcStatus.OK);
    assertThat(call(PublicMethods.KV_GET, get("g/big")).messages().get(0).getKv().getValue())
        .isEqualTo(value);
  }

  @Test
  void batches() {
    BatchRequest request =
        BatchRequest.newBuilder()
            .addOperations(BatchOperation.newBuilder().setPut(put("g/b1", "1")))
            .addOperations(BatchOperation.newBuilder().setGet(get("g/none")))
            .addOperations(
                BatchOperation.newBuilder()
                    .setDelete(DeleteRequest.newBuilder().setKey(bytes("g/none"))))
            .build();
    BatchResponse response = call(PublicMethods.KV_BATCH, request).messages().get(0);
    assertThat(response.getResults(0).getPut().getVersion()).isEqualTo(1);
    assertThat(response.getResults(1).getError().getCode()).isEqualTo("not_found");
    assertThat(response.getResults(2).getDelete().getDeleted()).isFalse();
    assertThat(call(PublicMethods.KV_BATCH, request, EdgeFixture.READER).code())
        .isEqualTo("permission_denied");
  }

  /** Clients reject a response above 4 MiB as a whole, unless they are configured otherwise. */
  @Test
  void aBatchOfLargeValuesFitsIntoAMessage() {
    BatchRequest.Builder gets = BatchRequest.newBuilder();
    for (int i = 0; i < 5; i++) {
      ByteString value = ByteString.copyFrom(new byte[1 << 20]);
      PutRequest put = put("large/" + i, "").setValue(value).build();
      assertThat(call(PublicMethods.KV_PUT, put).status()).isEqualTo(GrpcStatus.OK);
      gets.addOperations(BatchOperation.newBuilder().setGet(get("large/" + i)));
    }
    BatchResponse response = call(PublicMethods.KV_BATCH, gets.build()).messages().get(0);
    assertThat(response.getSerializedSize()).isBetween(3 << 20, 4 << 20);
    assertThat(response.getResultsList().subList(0, 3)).allMatch(BatchResult::hasGet);
    assertThat(response.getResultsList().subList(3, 5))
        .allMatch(result -> result.getError().getCode().equals("overloaded"));
  }

  /** Each event loop has 64 MiB for responses, of which one tenant can have half. */
  @Test
  @SlowTest
  @Tag(Suite.CLIENTS)
  void responsesThatNobodyReadsAreBounded() {
    ByteString value = ByteString.copyFrom(new byte[1 << 20]);
    assertThat(call(PublicMethods.KV_PUT, put("unread", "").setValue(value).build()).status())
        .isEqualTo(GrpcStatus.OK);
    GetRequest get = get("unread");
    BatchRequest batch =
        BatchRequest.newBuilder().addOperations(BatchOperation.newBuilder().setGet(get)).build();
    TxnGet step = TxnGet.newBuilder().setKey(get.getKey()).build();
    TxnRequest txn =
        TxnRequest.newBuilder().addSuccess(TxnOperation.newBuilder().setGet(step)).build();
    assertThat(overloaded(PublicMethods.KV_GET, get)).isBetween(20L, 59L);
    assertThat(overloaded(PublicMethods.KV_BATCH, batch)).isBetween(20L, 59L);
    assertThat(overloaded(PublicMethods.KV_TXN, txn)).isBetween(20L, 59L);
    ScanRequest scan = ScanRequest.newBuilder().setPrefix(get.getKey()).build();
    assertThat(overloaded(PublicMethods.KV_SCAN, scan)).isBetween(20L, 59L);
    assertThat(call(PublicMethods.KV_GET, get).status()).isEqualTo(GrpcStatus.OK);
  }

  /** Makes 60 calls, and reads no response until all have begun; a gRPC client always reads. */
  private static long overloaded(Method<?, ?> method, MessageLite message) {
    HttpClient http =
        VERTX.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                // Heads come at once while each stream's own window is full.
                .setHttp2ConnectionWindowSize(64 << 20));
    byte[] bytes = message.toByteArray();
    Buffer frame = Buffer.buffer().appendByte((byte) 0).appendInt(bytes.length).appendBytes(bytes);
    List<HttpClientResponse> responses = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      responses.add(
          await(
              http.request(HttpMethod.POST, edge.port(), "127.0.0.1", "/" + method.fullName())
                  .compose(request ->
                      request
                          .putHeader("Content-Type", "application/grpc")
                          .putHeader("Authorization", EdgeFixture.OWNER)
                          .send(frame))
                  .onSuccess(HttpClientResponse::pause)));
    }
    List<Future<Buffer>> bodies = responses.stream().map(HttpClientResponse::body).toList();
    responses.forEach(HttpClientResponse::resume);
    long overloaded = 0;
    for (int i = 0; i < responses.size(); i++) {
      // A batch has it among its results.
      String answer = responses.get(i).getHeader("quorate-code") + await(bodies.get(i));
      overloaded += answer.contains("overloaded") ? 1 : 0;
    }
    await(http.close());
    return overloaded;
  }

  @Test
  void scansAreStreams() {
    for (int from = 0; from < 1_200; from += 100) {
      BatchRequest.Builder batch = BatchRequest.newBuilder();
      for (int i = from; i < from + 100; i++) {
        batch.addOperationsBuilder().setPut(put(String.format(Locale.ROOT, "s/%04d", i), "v"));
      }
      assertThat(call(PublicMethods.KV_BATCH, batch.build()).status()).isEqualTo(GrpcStatus.OK);
    }
    Answer<ScanResponse> all =
        call(PublicMethods.KV_SCAN, ScanRequest.newBuilder().setPrefix(bytes("s/")).build());
    List<String> keys = new ArrayList<>();
    all.messages().forEach(m -> m.getKvsList().forEach(kv -> keys.add(kv.getKey().toStringUtf8())));
    assertThat(keys).hasSize(1_200).isSorted();
    assertThat(all.messages().size()).isGreaterThan(1);
    assertThat(all.messages().get(0).getRevisionsMap()).containsOnlyKeys("g1", "g2", "g3");
    Answer<ScanResponse> some =
        call(
            PublicMethods.KV_SCAN,
            ScanRequest.newBuilder().setPrefix(bytes("s/")).setReverse(true).setLimit(3).build());
    assertThat(some.messages().get(0).getKvsList())
        .extracting(kv -> kv.getKey().toStringUtf8())
        .containsExactly("s/1199", "s/1198", "s/1197");
  }

  @Test
  void leasesByGrpc() {
    var granted =
        call(PublicMethods.LEASE_GRANT, LeaseGrantRequest.newBuilder().setTtlMs(30_000).build());
    assertThat(granted.status()).isEqualTo(GrpcStatus.OK);
    long id = granted.messages().get(0).getId();
    var kept =
        call(PublicMethods.LEASE_KEEP_ALIVE, LeaseKeepAliveRequest.newBuilder().setId(id).build());
    assertThat(kept.messages().get(0).getTtlMs()).isEqualTo(30_000);
    LeaseTimeToLiveRequest show = LeaseTimeToLiveRequest.newBuilder().setId(id).build();
    assertThat(call(PublicMethods.LEASE_TIME_TO_LIVE, show).messages().get(0).getRemainingMs())
        .isEqualTo(30_000);
    var listed =
        call(PublicMethods.LEASE_LIST, LeaseListRequest.newBuilder().setAfterId(id - 1).build());
    assertThat(listed.messages().get(0).getLeases(0).getId()).isEqualTo(id);
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setId(id).build();
    assertThat(call(PublicMethods.LEASE_REVOKE, revoke).status()).isEqualTo(GrpcStatus.OK);
    assertThat(call(PublicMethods.LEASE_REVOKE, revoke).code()).isEqualTo("lease_not_found");
    assertThat(call(PublicMethods.LEASE_REVOKE, revoke, EdgeFixture.READER).code())
        .isEqualTo("permission_denied");
    assertThat(
            call(PublicMethods.LEASE_GRANT, LeaseGrantRequest.newBuilder().setTtlMs(5).build())
                .code())
        .isEqualTo("ttl_invalid");
  }

  @Test
  void manyLeasesAreKeptAliveOnOneStreamInOrder() {
    long id =
        call(PublicMethods.LEASE_GRANT, LeaseGrantRequest.newBuilder().setTtlMs(30_000).build())
            .messages()
            .get(0)
            .getId();
    int count = 700;
    SocketAddress address = SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1");
    Answer<LeaseKeepAliveResponse> answer =
        await(
            client
                .request(address, PublicMethods.LEASE_KEEP_ALIVE.client())
                .compose(request -> {
                  request.headers().set("authorization", EdgeFixture.OWNER);
                  for (int i = 0; i < count; i++) {
                    long each = i % 3 == 2 ? 0 : i % 3 == 1 ? 7 + i : id;
                    request.write(LeaseKeepAliveRequest.newBuilder().setId(each).build());
                  }
                  request.end();
                  return request.response().compose(GrpcKvTest::collect);
                }));
    assertThat(answer.status()).isEqualTo(GrpcStatus.OK);
    assertThat(answer.messages()).hasSize(count);
    for (int i = 0; i < count; i++) {
      LeaseKeepAliveResponse message = answer.messages().get(i);
      assertThat(message.getId()).isEqualTo(i % 3 == 2 ? 0 : i % 3 == 1 ? 7 + i : id);
      assertThat(message.getError().getCode()).isEqualTo(i % 3 == 0 ? "" : "lease_not_found");
      assertThat(message.getTtlMs()).isEqualTo(i % 3 == 0 ? 30_000 : 0);
    }
  }

  private static PutRequest.Builder put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  private static GetRequest get(String key) {
    return GetRequest.newBuilder().setKey(bytes(key)).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  void failedCallsAreNoSuccessesInMetrics() {
    double rejected = requests("4xx");
    for (int i = 0; i < 2; i++) {
      // A call is counted before the next one on its connection is read.
      var _ = call(PublicMethods.KV_GET, GetRequest.getDefaultInstance(), "not a token");
    }
    assertThat(requests("4xx")).isGreaterThan(rejected);
  }

  private static double requests(String status) {
    return edge.meters()
        .get("quorate.gateway.requests")
        .tags("route", "grpc", "status", status)
        .counter()
        .count();
  }

  private static <Q, R> Answer<R> call(Method<Q, R> method, Q message) {
    return call(method, message, EdgeFixture.OWNER);
  }

  private static <Q, R> Answer<R> call(Method<Q, R> method, Q message, String token) {
    SocketAddress address = SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1");
    return await(
        client
            .request(address, method.client())
            .compose(request -> {
              if (token != null) {
                request.headers().set("authorization", token);
              }
              // Collected from here, on the event loop: the test's thread could come too late.
              return request.send(message).compose(GrpcKvTest::collect);
            }));
  }

  private static <Q, R> Answer<R> callWithAll(Method<Q, R> method, List<Q> messages) {
    return await(
        client
            .request(SocketAddress.inetSocketAddress(edge.port(), "127.0.0.1"), method.client())
            .compose(request -> {
              request.headers().set("authorization", EdgeFixture.OWNER);
              var answer = request.response().compose(GrpcKvTest::collect);
              // Without this, Vert.x omits the headers of a call that has no message.
              request.format(WireFormat.PROTOBUF).writeHead();
              messages.forEach(request::write);
              request.end();
              return answer;
            }));
  }

  private static <Q, R> Future<Answer<R>> collect(GrpcClientResponse<Q, R> response) {
    List<R> messages = new ArrayList<>();
    response.handler(messages::add);
    return response
        .end()
        .transform(ended -> {
          String code = response.trailers().get("quorate-code");
          return Future.succeededFuture(
              new Answer<>(
                  response.status(),
                  code != null ? code : response.headers().get("quorate-code"),
                  messages));
        });
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }
}
