package io.quorate.gateway.auth;

import io.quorate.gateway.http.TrustedProxies;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.model.access.TokenClaims;
import io.quorate.model.secret.MasterKeySource;

/**
 * The section {@code auth} of the gateway's configuration.
 *
 * @param loginWorkers threads that verify passwords, Argon2id being slow on purpose
 * @param loginQueue logins that may wait for a worker; more are rejected with 429
 * @param wrongPasswords allowed per user and address before throttling; see {@link SignInThrottle}
 * @param issuers the hosts from which external issuers' keys may be fetched
 * @param masterKeys the keys that encrypt the token signing keys in the catalog
 * @param proxies those that may report the address of a client
 */
public record AuthConfig(
    int loginWorkers,
    int loginQueue,
    int wrongPasswords,
    IssuerAccess issuers,
    MasterKeySource masterKeys,
    TokenLifetimes lifetimes,
    TrustedProxies proxies) {
  /**
   * How long access tokens and password sessions last. Both can only be shortened, since the nodes
   * keep revocations and signing keys for the longest times.
   */
  public record TokenLifetimes(int accessMs, int sessionMs) {
    public static final TokenLifetimes LONGEST =
        new TokenLifetimes(
            TokenClaims.ACCESS_SECONDS * 1_000, TokenClaims.LONGEST_LIFETIME_SECONDS * 1_000);
  }

  public static final AuthConfig DEFAULTS =
      new AuthConfig(
          2,
          64,
          10,
          IssuerAccess.NONE,
          MasterKeySource.NONE,
          TokenLifetimes.LONGEST,
          TrustedProxies.NONE);

  public AuthConfig withProxies(TrustedProxies other) {
    return new AuthConfig(
        loginWorkers, loginQueue, wrongPasswords, issuers, masterKeys, lifetimes, other);
  }
}
