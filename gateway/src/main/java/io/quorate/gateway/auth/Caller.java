package io.quorate.gateway.auth;

import io.quorate.model.access.Principal;
import io.vertx.core.Future;

/**
 * The authenticated client of a call. Tokens and roles can change during a stream, so each use
 * authenticates it again.
 */
@FunctionalInterface
public interface Caller {
  /**
   * The caller with its current rights.
   *
   * @throws io.quorate.proto.error.QuorateException UNAUTHENTICATED if it has lost its access
   */
  Principal current();

  /** Completes when {@link #current} is recent enough for a new request; usually at once. */
  default Future<?> refresh() {
    return Future.succeededFuture();
  }
}
