package io.quorate.cli.bench.target;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the access token of a long run fresh. A refresh blocks on the gateway, which load loops
 * must not do, so a background thread fetches the token every few seconds. Thread-safe.
 */
public final class RenewedToken implements Supplier<String>, AutoCloseable {
  private static final Duration EVERY = Duration.ofSeconds(5);

  private final Supplier<String> token;
  private final Consumer<String> complaints;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("token-renewal", true));
  private volatile String authorization;
  private String lastComplaint = "";

  /**
   * Fetches the first token immediately.
   *
   * @param token supplies a valid token; may block or fail
   * @param complaints receives refresh failures; the run continues, and counts rejected requests
   */
  public RenewedToken(Supplier<String> token, Consumer<String> complaints) {
    this(token, complaints, EVERY);
  }

  RenewedToken(Supplier<String> token, Consumer<String> complaints, Duration every) {
    this.token = token;
    this.complaints = complaints;
    this.authorization = "Bearer " + token.get();
    var _ =
        thread.scheduleWithFixedDelay(
            this::renew, every.toMillis(), every.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void renew() {
    try {
      authorization = "Bearer " + token.get();
      lastComplaint = "";
    } catch (QuorateException e) {
      String complaint = "can't refresh the access token: " + e.code().code() + ": " + e.detail();
      if (!complaint.equals(lastComplaint)) {
        lastComplaint = complaint;
        complaints.accept(complaint);
      }
    }
  }

  /** The value of the Authorization header. */
  @Override
  public String get() {
    return authorization;
  }

  @Override
  public void close() {
    var _ = thread.shutdownNow();
  }
}
