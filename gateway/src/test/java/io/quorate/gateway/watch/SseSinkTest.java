package io.quorate.gateway.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SseSinkTest {
  private static final Positions BEGIN = new Positions(List.of("g1"), new long[] {7});
  private static final String STALLED = "/stalled";
  private static final String READING = "/reading";

  private final Vertx vertx = Vertx.vertx();
  private final BufferBudget budget = new BufferBudget(1);
  private final List<SseSink> stalled = new ArrayList<>();
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  /** As behind a proxy, where clients who know nothing of each other share a connection. */
  @Test
  void whoIsCutOffTakesNobodyAlong() throws InterruptedException {
    int port =
        await(vertx.createHttpServer().requestHandler(this::serve).listen(0, "127.0.0.1"))
            .actualPort();
    HttpClient client =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
    open(client, port, STALLED);
    assertThat(next()).isEqualTo(STALLED + ChangeEvents.progress(BEGIN, null));
    open(client, port, READING);
    assertThat(List.of(next(), next()))
        .containsExactlyInAnyOrder(
            STALLED + "is over", READING + ChangeEvents.progress(BEGIN, null));
    open(client, port, "/room");
    assertThat(next()).isEqualTo("/roomtrue");
  }

  @Test
  void whoHasReadTheEndKeepsTheConnection() {
    List<SseSink> over = new ArrayList<>();
    int port =
        await(
                vertx
                    .createHttpServer()
                    .requestHandler(request -> {
                      if (over.isEmpty()) {
                        SseSink sink = new SseSink(new Exchange(request, "id"), budget.of(1));
                        over.add(sink);
                        sink.begin(BEGIN, () -> {});
                        sink.end(new QuorateException(ErrorCode.UNAVAILABLE, "over"), BEGIN);
                      } else {
                        over.get(0).cut();
                        request.response().end("here");
                      }
                    })
                    .listen(0, "127.0.0.1"))
            .actualPort();
    HttpClient client = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(1));
    assertThat(body(client, port)).contains("event: resync");
    assertThat(body(client, port)).isEqualTo("here");
  }

  private static String body(HttpClient client, int port) {
    return await(
            client
                .request(HttpMethod.GET, port, "127.0.0.1", "/")
                .compose(request -> request.send().compose(HttpClientResponse::body)))
        .toString();
  }

  /** The second client's coming is the first one's end. */
  private void serve(HttpServerRequest request) {
    if (request.path().equals("/room")) {
      request.response().end(Boolean.toString(budget.of(1).hasRoom(0)));
      return;
    }
    SseSink sink = new SseSink(new Exchange(request, "id"), budget.of(1));
    sink.begin(BEGIN, () -> {});
    if (request.path().equals(STALLED)) {
      stalled.add(sink);
      return;
    }
    while (!stalled.get(0).isFull()) {
      stalled.get(0).progress(BEGIN);
    }
    stalled.get(0).end(new QuorateException(ErrorCode.UNAVAILABLE, "it reads nothing"), BEGIN);
    stalled.get(0).cut();
  }

  private void open(HttpClient client, int port, String path) {
    var _ =
        client
            .request(HttpMethod.GET, port, "127.0.0.1", path)
            .compose(request -> request.send().onSuccess(answer -> read(path, answer)));
  }

  private void read(String path, HttpClientResponse answer) {
    answer.end().onFailure(gone -> told.add(path + "is over"));
    answer.handler(bytes -> {
      told.add(path + bytes);
      if (path.equals(STALLED)) {
        answer.pause();
      }
    });
  }

  private String next() throws InterruptedException {
    return String.valueOf(told.poll(10, TimeUnit.SECONDS));
  }

  private static <T> T await(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }
}
