package io.quorate.gateway.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.quorate.internal.v1.Actor;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request that is traced.
 *
 * @param context runs all callbacks of the request, which links its later operations to the span
 */
public record TracedRequest(Span span, ContextInternal context) {
  /** Returns null if the request is not traced. */
  public static @Nullable TracedRequest of(HttpServerRequest request) {
    return request instanceof HttpServerRequestInternal internal ? in(internal.context()) : null;
  }

  static @Nullable TracedRequest in(@Nullable ContextInternal context) {
    // Most requests are not traced, and have no map.
    Map<Object, Object> locals =
        context == null ? null : context.getLocal(ContextInternal.LOCAL_MAP);
    return locals == null ? null : (TracedRequest) locals.get(Traces.class);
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
