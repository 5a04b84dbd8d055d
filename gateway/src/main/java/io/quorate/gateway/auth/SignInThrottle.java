package io.quorate.gateway.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Rate limits wrong passwords without letting an attacker lock a user out. A failure counts against
 * three limits: the user at that address, the address, and the user at all addresses. The last one
 * exempts addresses from which the user has signed in before, which the catalog records. Unknown
 * users are counted like known ones. Attempts in flight do not count.
 *
 * <p>Each gateway counts on its own, so N gateways allow N times the attempts. Behind an untrusted
 * proxy, all clients share one address, so its limit exempts the users that this gateway has signed
 * in from there. Thread-safe; one per process.
 */
public final class SignInThrottle {
  private static final long PAUSE_MS = 30_000;
  private static final int ADDRESS_FACTOR = 10;
  private static final int ACCOUNT_FACTOR = 5;
  private static final int MAX_CLIENTS = 20_000;

  private final KeyedRateLimiter ofAccountAtAddress;
  private final KeyedRateLimiter ofAddress;
  private final KeyedRateLimiter ofAccount;
  private final Clock clock;
  private final Cache<String, Boolean> signedIn =
      Caffeine.newBuilder().maximumSize(MAX_CLIENTS).executor(Runnable::run).build();

  /**
   * Creates a throttle with no failures counted.
   *
   * @param tries burst of wrong passwords for one user from one address, then one every 30 seconds;
   *     the other limits are derived from it
   */
  public SignInThrottle(int tries, Clock clock) {
    this.ofAccountAtAddress = new KeyedRateLimiter(tries, PAUSE_MS);
    this.ofAddress = new KeyedRateLimiter((long) tries * ADDRESS_FACTOR, PAUSE_MS / ADDRESS_FACTOR);
    this.ofAccount = new KeyedRateLimiter((long) tries * ACCOUNT_FACTOR, PAUSE_MS / ACCOUNT_FACTOR);
    this.clock = clock;
  }

  /**
   * Begins an attempt by password.
   *
   * @throws ThrottledException TOO_MANY_REQUESTS
   */
  Attempt begin(String account, String address) {
    return new Attempt(account, network(address), "passwords");
  }

  /**
   * Begins an attempt by an API key or a token. These can't be guessed, and are limited only to
   * protect the catalog. So an address has a separate limit for each tenant.
   *
   * @throws ThrottledException TOO_MANY_REQUESTS
   */
  Attempt beginById(int tenantId, String id, String address) {
    return new Attempt(id, network(address), Integer.toString(tenantId));
  }

  /** One sign-in attempt. Used by one thread at a time. */
  final class Attempt {
    private final String account;
    private final String network;
    private final String client;
    private final Map<KeyedRateLimiter, String> limits = new HashMap<>();

    private Attempt(String account, String network, String scope) {
      this.account = account;
      this.network = network;
      this.client = network + " " + account;
      limits.put(ofAccountAtAddress, client);
      if (signedIn.getIfPresent(client) == null) {
        limits.put(ofAddress, network + " " + scope);
      }
      requireAllowed();
    }

    /**
     * Applies the per-user limit, unless the user has signed in from this network before.
     *
     * @throws ThrottledException TOO_MANY_REQUESTS
     */
    void requireUsual(List<String> addresses) {
      if (signedIn.getIfPresent(client) == null
          && addresses.stream().noneMatch(known -> network(known).equals(network))) {
        limits.put(ofAccount, account);
        requireAllowed();
      }
    }

    /**
     * Checks the limits again, which other attempts may have used up.
     *
     * @throws ThrottledException TOO_MANY_REQUESTS
     */
    void requireAllowed() {
      limits.forEach((limit, key) -> {
        if (!limit.allows(key, clock.millis())) {
          throw new ThrottledException(PAUSE_MS / 1_000);
        }
      });
    }

    /**
     * Records whether the credentials were right.
     *
     * @throws ThrottledException if a limit is used up by now. The result must then stay secret, or
     *     concurrent guesses would exceed the limit.
     */
    void verified(boolean isRight) {
      synchronized (SignInThrottle.this) {
        requireAllowed();
        if (isRight) {
          signedIn.put(client, true);
        } else {
          limits.forEach((limit, key) -> limit.take(key, clock.millis()));
        }
      }
    }
  }

  /** Reduces an IPv6 address to its /64 prefix, since one client controls all its addresses. */
  static String network(String address) {
    int end = -1;
    for (int group = 0; group < 4; group++) {
      end = address.indexOf(':', end + 1);
      if (end < 0) {
        return address;
      }
    }
    return address.substring(0, end);
  }
}
