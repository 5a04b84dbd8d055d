package io.quorate.gateway.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.gateway.metrics.BatchKind;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.proto.frame.NodeTimes;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.junit5.VertxExtension;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a collector gets of a request. */
@ExtendWith(VertxExtension.class)
final class TracesTest {
  private static final String CALLER = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

  private final InMemorySpanExporter spans = InMemorySpanExporter.create();

  @Test
  void aSlowWriteSaysWhereItWaited(Vertx vertx) throws Exception {
    Traces traces = Traces.to(SimpleSpanProcessor.create(spans), "gateway", 100);
    serve(vertx, traces);

    Map<String, SpanData> byName =
        spans.getFinishedSpanItems().stream()
            .collect(Collectors.toMap(SpanData::getName, Function.identity()));
    SpanData request = byName.get("kv_write");
    assertThat(request.getTraceId()).isEqualTo("0af7651916cd43dd8448eb211c80319c");
    assertThat(request.getParentSpanId()).isEqualTo("b7ad6b7169203331");
    assertThat(request.getAttributes().asMap().toString()).doesNotContain("secret");
    SpanData node = byName.get("storage node: write");
    assertThat(node.getParentSpanId()).isEqualTo(request.getSpanId());
    SpanData log = byName.get("log: replicate and sync");
    assertThat(log.getParentSpanId()).isEqualTo(node.getSpanId());
    assertThat(log.getEndEpochNanos() - log.getStartEpochNanos()).isEqualTo(80_000_000);
    assertThat(log.getStartEpochNanos()).isGreaterThan(node.getStartEpochNanos());
    assertThat(log.getEndEpochNanos()).isLessThan(node.getEndEpochNanos());
    assertThat(byName)
        .containsOnlyKeys(
            "kv_write",
            "gateway: wait for the batch before",
            "storage node: write",
            "log: wait for the entry before",
            "log: replicate and sync",
            "apply");
  }

  /** Answers one request for a key, later, as a group's reply would. */
  private static void serve(Vertx vertx, Traces traces) throws Exception {
    var server =
        vertx
            .createHttpServer()
            .requestHandler(request -> handle(vertx, traces, request))
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
    HttpClientResponse response =
        vertx
            .createHttpClient()
            .request(HttpMethod.PUT, server.actualPort(), "127.0.0.1", "/v1/kv/secret")
            .compose(request -> request.putHeader("traceparent", CALLER).send())
            .toCompletionStage()
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
    assertThat(response.statusCode()).isEqualTo(200);
  }

  private static void handle(Vertx vertx, Traces traces, HttpServerRequest request) {
    Span span = traces.begin(request, RouteClass.KV_WRITE);
    request
        .body()
        .onSuccess(body ->
            vertx.setTimer(
                1,
                timer -> {
                  traces.answered(traces.current(), batch(System.nanoTime()));
                  Traces.end(span, 200);
                  request.response().end();
                }));
  }

  private static BatchTiming batch(long now) {
    NodeTimes node = new NodeTimes(85_000, 1_000, 80_000, 3_000);
    return new BatchTiming(
        BatchKind.WRITE,
        "g1",
        "n1",
        3,
        now - 100_000_000,
        now - 100_000_000,
        now - 90_000_000,
        now,
        null,
        node);
  }
}
