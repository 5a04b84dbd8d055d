package io.quorate.proto.vertx;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.internal.http.HttpServerRequestWrapper;

/** A request that forwards all calls to another. Routers accept no other kind of wrapper. */
public abstract class ForwardingRequest extends HttpServerRequestWrapper {
  protected ForwardingRequest(HttpServerRequest request) {
    super((HttpServerRequestInternal) request);
  }
}
