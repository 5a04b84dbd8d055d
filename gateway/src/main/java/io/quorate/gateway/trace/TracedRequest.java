package io.quorate.gateway.trace;

import io.opentelemetry.api.trace.Span;
import io.vertx.core.internal.ContextInternal;

/**
 * A request that is traced.
 *
 * @param context runs all callbacks of the request, which links its later operations to the span
 */
public record TracedRequest(Span span, ContextInternal context) {}
