package io.quorate.gateway.auth;

import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.AsyncResult;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * Rate limits wrong passwords without letting an attacker lock a user out. A failure counts against
 * three limits: the user at that address, the address, and the user at all addresses. The last one
 * exempts addresses from which the user has signed in before, which the catalog records. Unknown
 * users are counted like known ones.
 *
 * <p>Each gateway counts on its own, so N gateways allow N times the attempts. Behind a proxy, all
 * clients share one address and its limit. Thread-safe; one per process.
 */
public final class SignInThrottle {
  private static final long PAUSE_MS = 30_000;
  private static final int ADDRESS_FACTOR = 10;
  private static final int ACCOUNT_FACTOR = 5;

  private final KeyedRateLimiter ofAccountAtAddress;
  private final KeyedRateLimiter ofAddress;
  private final KeyedRateLimiter ofAccount;
  private final Clock clock;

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
   * Begins an attempt, which counts as a failure until it has {@link Attempt#ended} as something
   * else.
   *
   * @throws ThrottledException TOO_MANY_REQUESTS
   */
  Attempt begin(String account, String address) {
    Attempt attempt = new Attempt(account, network(address));
    attempt.take(ofAddress, attempt.network);
    attempt.take(ofAccountAtAddress, attempt.network + " " + account);
    return attempt;
  }

  /** One sign-in attempt. Confined to one event loop. */
  final class Attempt {
    private final String account;
    private final String network;
    private final List<Runnable> taken = new ArrayList<>(3);

    private Attempt(String account, String network) {
      this.account = account;
      this.network = network;
    }

    /**
     * Applies the per-user limit, unless the user has signed in from this network before.
     *
     * @throws ThrottledException TOO_MANY_REQUESTS
     */
    void requireUsual(List<String> addresses) {
      if (addresses.stream().noneMatch(known -> network(known).equals(network))) {
        take(ofAccount, account);
      }
    }

    /** Refunds the attempt, unless it failed because of wrong credentials. */
    void ended(AsyncResult<?> signIn) {
      if (signIn.succeeded() || Problems.codeOf(signIn.cause()) != ErrorCode.UNAUTHENTICATED) {
        forgiven();
      }
    }

    void forgiven() {
      taken.forEach(Runnable::run);
      taken.clear();
    }

    private void take(KeyedRateLimiter allowances, String key) {
      if (!allowances.take(key, clock.millis())) {
        forgiven();
        throw new ThrottledException(PAUSE_MS / 1_000);
      }
      taken.add(() -> allowances.giveBack(key));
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
