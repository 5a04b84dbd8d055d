package io.quorate.gateway.vertx;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.impl.RoutingContextInternal;

/** What only Vert.x Web's own handlers can do with a routing context. */
public final class RoutingContexts {
  private RoutingContexts() {}

  /** Sets what {@link RoutingContext#body} returns. */
  public static void setBody(RoutingContext context, Buffer body) {
    ((RoutingContextInternal) context).setBody(body);
  }
}
