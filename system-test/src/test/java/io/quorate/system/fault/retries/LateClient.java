package io.quorate.system.fault.retries;

import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Increments a counter of its own over one connection, without a pause. It retries an increment
 * without a result at a random later time, and sends new ones meanwhile. For one thread.
 */
final class LateClient implements Callable<LateClient.Totals> {
  private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** An increment is given up if it has no result this long after the latest first retry. */
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final DroppingProxy proxy;
  private final Session session;
  private final String counter;
  private final long lateNanos;
  private final Random random;
  private final BooleanSupplier isLoading;
  private final PriorityQueue<Retry> retries =
      new PriorityQueue<>(Comparator.comparingLong(Retry::dueNanos));
  private final Totals totals = new Totals();

  private record Retry(String key, long firstSentNanos, long dueNanos) {}

  /** What one or more clients have seen. */
  static final class Totals {
    long increments;
    long retries;
    long unknownRetries;
    long rejections;
    long givenUp;

    /** Retries whose response differed from the one that the proxy had dropped. */
    long changedResponses;

    long latestRetryNanos;

    void add(Totals other) {
      increments += other.increments;
      retries += other.retries;
      unknownRetries += other.unknownRetries;
      rejections += other.rejections;
      givenUp += other.givenUp;
      changedResponses += other.changedResponses;
      latestRetryNanos = Math.max(latestRetryNanos, other.latestRetryNanos);
    }
  }

  LateClient(
      DroppingProxy proxy,
      Session session,
      String counter,
      Duration late,
      long seed,
      BooleanSupplier isLoading) {
    this.proxy = proxy;
    this.session = session;
    this.counter = counter;
    this.lateNanos = late.toNanos();
    this.random = new Random(seed);
    this.isLoading = isLoading;
  }

  /** Returns when the load is over, and every increment has a result or was given up. */
  @Override
  public Totals call() throws InterruptedException {
    try (HttpConnection connection = new HttpConnection(proxy.url(), DroppingProxy.TIMEOUT_MS)) {
      while (!Thread.interrupted()) {
        long now = System.nanoTime();
        Retry next = retries.peek();
        if (next != null && next.dueNanos() <= now) {
          retry(connection, retries.remove(), now);
        } else if (isLoading.getAsBoolean()) {
          String key = counter + "-" + totals.increments++;
          if (send(connection, key) != Result.COUNTED) {
            retries.add(new Retry(key, now, now + random.nextLong(lateNanos)));
          }
        } else if (next == null) {
          return totals;
        } else {
          TimeUnit.NANOSECONDS.sleep(next.dueNanos() - now);
        }
      }
      throw new InterruptedException();
    }
  }

  private void retry(HttpConnection connection, Retry retry, long now) {
    long ageNanos = now - retry.firstSentNanos();
    totals.retries++;
    totals.latestRetryNanos = Math.max(totals.latestRetryNanos, ageNanos);
    Result result = send(connection, retry.key());
    totals.unknownRetries += result == Result.OUTCOME_UNKNOWN ? 1 : 0;
    if (result != Result.COUNTED && ageNanos > lateNanos + PATIENCE_NANOS) {
      totals.givenUp++;
    } else if (result != Result.COUNTED) {
      retries.add(new Retry(retry.key(), retry.firstSentNanos(), now + RETRY_PAUSE_NANOS));
    }
  }

  private enum Result {
    COUNTED,
    OUTCOME_UNKNOWN,
    REJECTED,
    NO_RESPONSE
  }

  private Result send(HttpConnection connection, String key) {
    String target = "/v1/kv/" + counter + "?op=increment&by=1";
    Response response;
    try {
      response =
          session.send(connection, "POST", target, new byte[0], DroppingProxy.KEY_HEADER, key);
    } catch (IOException e) {
      return Result.NO_RESPONSE;
    }
    if (response.status() == 429 || response.status() == 503) {
      totals.rejections++;
      return Result.REJECTED;
    } else if (response.status() == 504) {
      return Result.OUTCOME_UNKNOWN;
    }
    String value = (response.status() == 201 ? response : response.expect(200)).text();
    String dropped = proxy.takeDropped(key);
    totals.changedResponses += dropped == null || dropped.equals(value) ? 0 : 1;
    return Result.COUNTED;
  }
}
