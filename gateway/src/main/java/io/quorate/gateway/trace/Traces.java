package io.quorate.gateway.trace;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.proto.frame.NodeTimes;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * OpenTelemetry spans of requests and of their steps: queueing in the gateway, the call to the
 * storage node, and its log. Nodes report their timings in replies, so only gateways export spans.
 * Spans have no keys, values, tenants or users, since readers of traces may lack the right to see
 * them.
 *
 * <p>A request's span is stored in its Vert.x context, which all callbacks of the request run on.
 * When traces are off, nothing is looked up. Thread-safe.
 */
public final class Traces implements AutoCloseable {
  public static final Traces OFF = new Traces(null, 0);

  private static final int FLUSH_SECONDS = 5;

  static final AttributeKey<String> GROUP = AttributeKey.stringKey("quorate.group");
  static final AttributeKey<String> NODE = AttributeKey.stringKey("quorate.node");
  private static final AttributeKey<Long> OPERATIONS = AttributeKey.longKey("quorate.operations");
  private static final AttributeKey<Long> STATUS =
      AttributeKey.longKey("http.response.status_code");

  private static final TextMapGetter<MultiMap> HEADERS =
      new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // propagators that list the headers still call it
        public Iterable<String> keys(MultiMap headers) {
          return headers.names();
        }

        @Override
        public @Nullable String get(@Nullable MultiMap headers, String name) {
          return headers == null ? null : headers.get(name);
        }
      };

  private final @Nullable SdkTracerProvider provider;
  private final @Nullable Tracer tracer;
  private final int percent;

  private Traces(@Nullable SdkTracerProvider provider, int percent) {
    this.provider = provider;
    this.percent = percent;
    this.tracer = provider == null ? null : provider.get("io.quorate.gateway");
  }

  /**
   * Sends spans to a collector.
   *
   * @param percent sampling rate, which callers can't raise with their own trace headers
   */
  public static Traces to(Collector collector, int percent) {
    return to(
        BatchSpanProcessor.builder(collector.exporter()).build(), collector.instanceId(), percent);
  }

  static Traces to(SpanProcessor processor, String instanceId, int percent) {
    return new Traces(
        SdkTracerProvider.builder()
            .addSpanProcessor(processor)
            .setResource(
                Resource.create(
                    Attributes.of(
                        AttributeKey.stringKey("service.name"),
                        "quorate-gateway",
                        AttributeKey.stringKey("service.instance.id"),
                        instanceId)))
            .build(),
        percent);
  }

  public boolean isOn() {
    return tracer != null;
  }

  /** Flushes pending spans and stops exporting; blocks. */
  @Override
  public void close() {
    if (provider != null) {
      provider.shutdown().join(FLUSH_SECONDS, TimeUnit.SECONDS);
    }
  }

  /**
   * Starts the span of the current request; null when it is not sampled. Sampling is random, not by
   * trace id, which callers choose.
   */
  public @Nullable Span begin(HttpServerRequest request, RouteClass route) {
    if (tracer == null || ThreadLocalRandom.current().nextInt(100) >= percent) {
      return null;
    }

    Span span =
        tracer
            .spanBuilder(GatewayMetrics.label(route))
            .setSpanKind(SpanKind.SERVER)
            .setParent(parentIn(request.headers()))
            .startSpan();
    if (!span.getSpanContext().isSampled()) {
      return null;
    }
    TracedRequest.begin(span);
    return span;
  }

  static Context parentIn(MultiMap headers) {
    return W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS);
  }

  public static void end(Span span, int status) {
    span.setAttribute(STATUS, (long) status);
    if (status == 0 || status >= 500) {
      span.setStatus(StatusCode.ERROR);
    }
    span.end();
  }

  /** The current request, if it is traced. */
  public @Nullable TracedRequest current() {
    return tracer == null ? null : TracedRequest.in(Vertx.currentContext());
  }

  /** Adds spans for the steps of a batch that carried operations of the request. */
  public void answered(TracedRequest request, BatchTiming batch) {
    // Spans use wall-clock time.
    long offset = System.currentTimeMillis() * 1_000_000 - System.nanoTime();
    long sent = batch.sentNanos() + offset;
    long answered = batch.answeredNanos() + offset;
    Context parent = Context.root().with(request.span());
    span(parent, "gateway: wait for the batch before", batch.queuedNanos() + offset, sent);
    Span call = begin(parent, "storage node: " + GatewayMetrics.label(batch.kind()), sent);
    call.setAttribute(GROUP, batch.groupId());
    call.setAttribute(NODE, batch.nodeId());
    call.setAttribute(OPERATIONS, (long) batch.operations());
    if (batch.error() != null) {
      call.setStatus(StatusCode.ERROR, batch.error().code());
    }
    NodeTimes node = batch.node();
    if (node != null && node.loggedMicros() > 0) {
      // Assumes equal network latency in both directions.
      long from = sent + (answered - sent - 1_000 * node.totalMicros()) / 2;
      long proposed = from + 1_000 * node.queuedMicros();
      long committed = proposed + 1_000 * node.loggedMicros();
      Context inNode = parent.with(call);
      span(inNode, "log: wait for the entry before", from, proposed);
      span(inNode, "log: replicate and sync", proposed, committed);
      span(inNode, "apply", committed, committed + 1_000 * node.appliedMicros());
    }
    call.end(answered, TimeUnit.NANOSECONDS);
  }

  private void span(Context parent, String name, long fromNanos, long toNanos) {
    begin(parent, name, fromNanos).end(Math.max(fromNanos, toNanos), TimeUnit.NANOSECONDS);
  }

  Span begin(Context parent, String name, long nanos) {
    if (tracer == null) {
      return Span.getInvalid();
    }
    return tracer
        .spanBuilder(name)
        .setParent(parent)
        .setStartTimestamp(nanos, TimeUnit.NANOSECONDS)
        .startSpan();
  }
}
