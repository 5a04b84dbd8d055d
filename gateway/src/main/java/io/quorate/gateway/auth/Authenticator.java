package io.quorate.gateway.auth;

import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.model.access.Principal;
import io.vertx.core.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns an Authorization header into a verified caller. One instance per event loop; does not
 * block.
 */
public interface Authenticator {

  /**
   * Verifies a bearer token.
   *
   * @param authorization the header's value, {@code Bearer …}, or null when there was none
   * @throws io.quorate.proto.error.QuorateException UNAUTHENTICATED, with a detail that helps a
   *     legitimate caller (missing, malformed, expired) and reveals nothing about keys or users
   */
  Principal authenticate(@Nullable String authorization);

  /** Completes when {@link #authenticate} can decide; at once, unless the catalog must be read. */
  default Future<?> prepare(@Nullable String authorization, Supplier<RequestOrigin> origin) {
    return Future.succeededFuture();
  }
}
