package io.quorate.runtime.guard;

import io.vertx.core.http.HttpServerRequest;

/** The requests of one connection, in one version of HTTP. On its event loop only. */
interface TrackedRequests {
  /** Notes bytes from the socket, before they are parsed. */
  void received(int bytes);

  /** Notes a request before its handler runs. */
  default void dispatching() {}

  /** Charges a request that its handler has not authenticated at once. */
  default void hold(HttpServerRequest request) {}

  /** Releases a request's charge, and sets a task for when its memory is free. */
  default void authenticated(HttpServerRequest request, Runnable whenReleased) {}

  /** Tells the current request's end when its stream or connection closes. */
  default void reportClose(HttpServerRequest request, ResponseEnd end) {}

  /** Lets a request's body take any time. */
  default void allowStreaming(HttpServerRequest request) {}

  /**
   * The estimated memory of the unauthenticated requests.
   *
   * @param isAnonymous whether the connection has had no authenticated request
   */
  long heldBytes(boolean isAnonymous);

  /** Resets the streams that are past their deadline; returns whether the whole connection is. */
  boolean expire();

  /** Resets the unauthenticated streams. */
  default void evict() {}

  /** Notes that the connection is closed. */
  default void closed() {}
}
