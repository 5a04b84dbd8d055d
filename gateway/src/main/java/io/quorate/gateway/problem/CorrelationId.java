package io.quorate.gateway.problem;

import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The id of a request, returned in a response header and in problem+json to correlate reports with
 * log lines. It is never taken from the caller, which would allow log injection.
 *
 * <p>24 hex digits: 16 for the process and 8 for a counter. It need not be unguessable.
 * Thread-safe.
 */
public final class CorrelationId {
  public static final String HEADER = "Quorate-Request-Id";

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final String PROCESS = HexFormat.of().toHexDigits(RANDOM.nextLong());
  private static final AtomicInteger COUNTER = new AtomicInteger(RANDOM.nextInt());

  private CorrelationId() {}

  public static String next() {
    return PROCESS.concat(HexFormat.of().toHexDigits(COUNTER.getAndIncrement()));
  }

  /** Returns the id in a response's header, generating and setting one if it is missing. */
  public static String of(HttpServerResponse response) {
    String known = response.headers().get(HEADER);
    if (known != null) {
      return known;
    }
    String id = next();
    if (!response.headWritten()) {
      response.putHeader(HEADER, id);
    }
    return id;
  }

  public static String of(RoutingContext context) {
    return of(context.response());
  }
}
