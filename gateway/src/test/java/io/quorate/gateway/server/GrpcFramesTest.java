package io.quorate.gateway.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.v1.GetRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.ScanRequest;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The headers, trailers and resets of Quorate's gRPC API, also for calls that no gRPC client sends.
 * An outcome is written as {@code status [headers] [trailers]}.
 */
final class GrpcFramesTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final String GRPC = "application/grpc";
  private static final String UNARY_OK = "200 [content-type=application/grpc] [grpc-status=0]";
  private static final String STREAM_OK =
      "200 [content-type=application/grpc grpc-accept-encoding=gzip] [grpc-status=0]";
  private static final String CANCELLED = "reset 8";
  private static final ByteString KEY = ByteString.copyFromUtf8("frames");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final byte[] GARBAGE = {-1, -1, -1};

  private static EdgeFixture edge;
  private static HttpClient http;

  @BeforeAll
  static void start() {
    // Uploads that fill the request budget must outlast each other on a busy machine.
    edge = EdgeFixture.start(EdgeFixture.limitsForSlowBodies(20_000));
    http =
        VERTX.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
  }

  @AfterAll
  static void stop() {
    edge.close();
    await(VERTX.close());
  }

  @Test
  void aSuccessHasItsStatusInTheTrailers() {
    assertThat(call("Kv/Put", frame(PUT))).isEqualTo(UNARY_OK);
    assertThat(call("Kv/Scan", frame(ScanRequest.getDefaultInstance()))).isEqualTo(STREAM_OK);
    assertThat(call("Lease/KeepAlive", Buffer.buffer())).isEqualTo(STREAM_OK);
  }

  @Test
  void anErrorBeforeTheFirstMessageHasOnlyHeaders() {
    assertThat(call("Kv/Get", frame(GetRequest.newBuilder().setKey(KEY).setRevision(-1).build())))
        .isEqualTo(
            error(
                3,
                "invalid%20revision%3A%20it%20must%20be%20less%20than%202%5E63",
                "invalid_argument quorate-field=revision"));
  }

  @Test
  void aFailedConditionNamesTheCurrentRevision() {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("absent"));
    put.getConditionBuilder().setModRevision(7);

    assertThat(call("Kv/Put", frame(put.build())))
        .endsWith("quorate-code=precondition_failed quorate-current-revision=0] []");
  }

  @Test
  void anUnknownMethodIsUnimplemented() {
    assertThat(call("Kv/Put/More", frame(PUT)))
        .isEqualTo(
            "200 [content-type=application/grpc"
                + " grpc-message=Method not found: quorate.v1.Kv/Put/More grpc-status=12] []");
  }

  @Test
  void aMissingOrCutOffMessageIsInvalid() {
    String expected = error(3, "the%20call%20has%20no%20message", "invalid_argument");

    assertThat(call("Kv/Put", Buffer.buffer())).isEqualTo(expected);
    assertThat(call("Kv/Put", frame(PUT).getBuffer(0, 7))).isEqualTo(expected);
  }

  @Test
  void aMalformedMessageCancelsTheCall() {
    assertThat(call("Kv/Put", frame(GARBAGE))).isEqualTo(CANCELLED);
    assertThat(call("Lease/KeepAlive", frame(GARBAGE))).isEqualTo(CANCELLED);
  }

  @Test
  void anAnnouncedLengthIsRejectedBeforeItsBytesArrive() {
    Buffer prefix = Buffer.buffer(new byte[] {0, -1, -1, -1, -1});

    assertThat(call("Kv/Put", GRPC, request -> request.setChunked(true).write(prefix)))
        .isEqualTo(error(3, "a%20message%20is%20too%20large", "payload_too_large"));
  }

  /** Each event loop has 64 MiB for requests, of which one tenant can have half. */
  @Test
  void incompleteMessagesAreChargedUntilTheirCallsEnd() {
    Buffer whole = frame(PUT.toBuilder().setValue(ByteString.copyFrom(new byte[1 << 20])).build());
    Buffer incomplete = whole.getBuffer(0, whole.length() - 1);
    Promise<String> firstOutcome = Promise.promise();
    List<HttpClientRequest> uploads = new ArrayList<>();
    for (int i = 0; i < 33; i++) {
      HttpClientRequest upload = await(open("Kv/Put", GRPC));
      upload.exceptionHandler(firstOutcome::tryFail);
      upload.response().onSuccess(response -> firstOutcome.tryComplete(outcome(response)));
      upload.setChunked(true).write(incomplete);
      uploads.add(upload);
    }

    assertThat(await(firstOutcome.future()))
        .matches(
            "200 \\[content-type=\\S+ grpc-message=\\S+ grpc-status=14 quorate-code=overloaded.*");
    uploads.forEach(upload -> await(upload.reset(8).otherwiseEmpty()));
    assertThat(call("Kv/Put", whole)).isEqualTo(UNARY_OK);
  }

  @Test
  void eightFurtherMessagesAreIgnored() {
    Buffer messages = frame(PUT);
    for (int i = 0; i < 8; i++) {
      messages.appendBuffer(frame(GARBAGE));
    }

    assertThat(call("Kv/Put", messages.copy())).isEqualTo(UNARY_OK);
    assertThat(call("Kv/Put", messages.appendBuffer(frame(GARBAGE)))).isEqualTo(CANCELLED);
  }

  @Test
  void theCompressionFlagIsIgnoredWithoutAnEncoding() {
    assertThat(call("Kv/Put", frame(PUT).setByte(0, (byte) 1))).isEqualTo(UNARY_OK);
  }

  @Test
  void aMessageMayArriveByteByByte() {
    Buffer message = frame(PUT);

    assertThat(
            call(
                "Kv/Put",
                GRPC + "+proto",
                request -> writeFrom(request.setChunked(true), message, 0)))
        .isEqualTo(UNARY_OK);
  }

  private static void writeFrom(HttpClientRequest request, Buffer bytes, int at) {
    if (at == bytes.length()) {
      request.end();
    } else {
      request
          .write(bytes.getBuffer(at, at + 1))
          .onSuccess(sent -> writeFrom(request, bytes, at + 1));
    }
  }

  @Test
  void messagesMayBeJson() {
    Consumer<HttpClientRequest> send =
        request -> request.end(frame("{\"prefix\":\"AA==\",\"limit\":3}".getBytes(UTF_8)));

    assertThat(call("Kv/Scan", GRPC + "+json", send))
        .isEqualTo(STREAM_OK.replace(GRPC, GRPC + "+json"));
  }

  /** A misspelled condition must not make a write unconditional. */
  @Test
  void anUnknownMemberInJsonIsRejected() {
    Buffer put = frame("{\"key\":\"AA==\",\"conditon\":{}}".getBytes(UTF_8));

    assertThat(call("Kv/Put", GRPC + "+json", request -> request.end(put))).isEqualTo(CANCELLED);
  }

  /** Protobuf's own JSON parser would block the event loop for minutes. */
  @Test
  void aHugeNumberInJsonIsRejectedWithoutBeingComputed() {
    Buffer get = frame("{\"revision\":\"1e100000000\"}".getBytes(UTF_8));

    assertThat(call("Kv/Get", GRPC + "+json", request -> request.end(get))).isEqualTo(CANCELLED);
  }

  @Test
  void otherMediaTypesAreUnsupported() {
    for (String type : List.of("-web", "+thrift", "; charset=utf-8")) {
      assertThat(call("Kv/Put", GRPC + type, request -> request.end(frame(PUT))))
          .isEqualTo("415 [] []");
    }
  }

  @Test
  void theClientsTimeoutShortensAWait() {
    Buffer lock =
        frame(LockRequest.newBuilder().setName(KEY).setTtlMs(60_000).setWaitMs(15_000).build());
    assertThat(call("Lock/Lock", lock)).isEqualTo(STREAM_OK);
    long startNanos = System.nanoTime();

    assertThat(
            call("Lock/Lock", GRPC, request -> request.putHeader("grpc-timeout", "50m").end(lock)))
        .contains("quorate-code=lock_held");
    assertThat(System.nanoTime() - startNanos).isLessThan(TimeUnit.SECONDS.toNanos(14));
  }

  private static String error(int status, String message, String code) {
    return "200 [content-type=application/grpc grpc-accept-encoding=gzip grpc-message="
        + message
        + " grpc-status="
        + status
        + " quorate-code="
        + code
        + "] []";
  }

  private static Buffer frame(MessageLite message) {
    return frame(message.toByteArray());
  }

  private static Buffer frame(byte[] message) {
    return Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
  }

  private static String call(String method, Buffer body) {
    return call(method, GRPC, request -> request.end(body));
  }

  private static String call(String method, String type, Consumer<HttpClientRequest> send) {
    return await(
        open(method, type)
            .compose(request -> {
              send.accept(request);
              return request
                  .response()
                  .compose(response -> response.end().map(ended -> outcome(response)));
            })
            .otherwise(failure ->
                failure instanceof StreamResetException reset
                    ? "reset " + reset.getCode()
                    : failure.toString()));
  }

  private static Future<HttpClientRequest> open(String method, String type) {
    return http.request(HttpMethod.POST, edge.port(), "127.0.0.1", "/quorate.v1." + method)
        .map(request ->
            request.putHeader("content-type", type).putHeader("authorization", EdgeFixture.OWNER));
  }

  private static String outcome(HttpClientResponse response) {
    return response.statusCode() + " " + text(response.headers()) + " " + text(response.trailers());
  }

  private static String text(MultiMap fields) {
    return fields.entries().stream()
        .filter(field -> field.getKey().matches("content-type|grpc-.*|quorate-(?!request-id).*"))
        .sorted(Map.Entry.comparingByKey())
        .map(field -> field.getKey() + "=" + field.getValue())
        .collect(Collectors.joining(" ", "[", "]"));
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }
}
