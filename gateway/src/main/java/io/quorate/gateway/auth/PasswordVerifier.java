package io.quorate.gateway.auth;

import com.password4j.Argon2Function;
import com.password4j.BadParametersException;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.QueueKind;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies passwords with Argon2id on a small thread pool, so that a flood of logins neither blocks
 * the event loops nor takes unbounded memory. Backpressure: when the threads and a short queue are
 * full, logins are rejected with 429 before any work is done.
 *
 * <p>An unknown user costs the same hash as a known one, with the parameters of the last real hash,
 * so timing does not reveal which users exist. Thread-safe; one per process.
 */
public final class PasswordVerifier implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PasswordVerifier.class);
  private static final String POOL = "quorate-login";

  private static final byte[] DUMMY_SALT = "quorate: no one.".getBytes(StandardCharsets.US_ASCII);

  private final WorkerExecutor workers;
  private final int limit;
  private final GatewayMetrics metrics;
  private final AtomicInteger inFlight = new AtomicInteger();

  /** Parameters of the dummy hash for unknown users: the default, then the last real hash's. */
  private volatile Argon2Function dummy = Passwords.ARGON2ID;

  /**
   * Starts the threads.
   *
   * @param threads how many hashes are computed at once, each with its memory
   * @param queueLimit how many more sign-ins may be pending
   */
  public PasswordVerifier(Vertx vertx, int threads, int queueLimit, GatewayMetrics metrics) {
    this.workers = vertx.createSharedWorkerExecutor(POOL, threads);
    this.limit = threads + queueLimit;
    this.metrics = metrics;
  }

  /**
   * Admission control: runs a sign-in, which includes {@link #matches}, unless the queue is full.
   *
   * @return fails with TOO_MANY_REQUESTS when the queue is full
   */
  <T> Future<T> admit(Supplier<Future<T>> signIn) {
    if (inFlight.incrementAndGet() > limit) {
      inFlight.decrementAndGet();
      metrics.queueRefused(QueueKind.LOGIN);
      return Future.failedFuture(
          ErrorCode.TOO_MANY_REQUESTS.error("too many logins in progress; retry later"));
    }
    metrics.queued(QueueKind.LOGIN, 1);
    return Future.succeededFuture()
        .compose(now -> signIn.get())
        .onComplete(ended -> {
          inFlight.decrementAndGet();
          metrics.queued(QueueKind.LOGIN, -1);
        });
  }

  /**
   * Whether the password has this hash.
   *
   * @param hash Argon2id in PHC form; empty for an unknown user, which takes as long and returns
   *     false
   * @param attempt is not verified if it was throttled while it waited
   */
  Future<Boolean> matches(String password, Optional<String> hash, SignInThrottle.Attempt attempt) {
    return workers.executeBlocking(
        () -> {
          attempt.requireAllowed();
          return hash.map(known -> check(password, known)).orElseGet(() -> waste(password));
        },
        false);
  }

  /** Whether {@link #admit} would reject a sign-in. */
  boolean isFull() {
    return inFlight.get() >= limit;
  }

  /** Hashes a new password, in PHC form. Also slow, so it must run inside {@code admit}. */
  Future<String> hash(String password) {
    return workers.executeBlocking(() -> Passwords.hash(password), false);
  }

  /** Hashes a password that is set for another user, under the admission limit of sign-ins. */
  public Future<String> admittedHash(String password) {
    return admit(() -> hash(password));
  }

  private boolean check(String password, String hash) {
    Argon2Function function;
    try {
      function = Argon2Function.getInstanceFromHash(hash);
    } catch (BadParametersException unreadable) {
      log.error("a user of the catalog has a password hash that is not Argon2 in PHC form");
      return waste(password);
    }
    dummy = function;
    return function.check(password, hash);
  }

  private boolean waste(String password) {
    dummy.hash(password.getBytes(StandardCharsets.UTF_8), DUMMY_SALT);
    return false;
  }

  @Override
  public void close() {
    workers.close();
  }
}
