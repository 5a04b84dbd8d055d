package io.quorate.gateway.auth;

import io.quorate.gateway.catalog.RequestOrigin;
import io.vertx.core.Future;

/** Signs users in for protocols that have one field for any secret. One per event loop. */
public interface SecretSignIn {
  /**
   * Returns an access token.
   *
   * @param secret the user's password, or one of its API keys
   * @return fails with UNAUTHENTICATED if the secret is not this user's
   */
  Future<String> accessToken(String tenant, String username, String secret, RequestOrigin origin);

  /** Hashes a new password, on the threads that verify passwords. */
  Future<String> hash(String password);
}
