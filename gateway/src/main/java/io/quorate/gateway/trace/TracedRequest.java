package io.quorate.gateway.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.quorate.internal.v1.Actor;
import io.quorate.proto.vertx.VertxContexts;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request that is traced.
 *
 * @param context runs all callbacks of the request, which links its later operations to the span
 */
public record TracedRequest(Span span, Context context) {
  /** Returns null if the request is not traced. */
  public static @Nullable TracedRequest of(HttpServerRequest request) {
    return in(VertxContexts.of(request));
  }

  static @Nullable TracedRequest in(@Nullable Context context) {
    return context == null ? null : VertxContexts.local(context, TracedRequest.class);
  }

  /** Makes the current request a traced one. */
  static void begin(Span span) {
    Context context = Vertx.currentContext();
    if (context != null) {
      VertxContexts.putLocal(context, TracedRequest.class, new TracedRequest(span, context));
    }
  }

  public void nameAction(String name) {
    span.updateName("admin: " + name);
  }

  /** Returns an actor whose jobs continue this trace. */
  public Actor propagateTo(Actor actor) {
    SpanContext ids = span.getSpanContext();
    return actor.toBuilder()
        .setTraceparent("00-%s-%s-01".formatted(ids.getTraceId(), ids.getSpanId()))
        .build();
  }
}
