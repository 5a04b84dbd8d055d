package io.quorate.gateway.grpc;

import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The header {@code grpc-timeout}, by which a client passes its deadline on. */
public final class GrpcTimeout {
  private static final Pattern TIMEOUT = Pattern.compile("([0-9]{1,8})([HMSmun])");

  private GrpcTimeout() {}

  /** The timeout that the client has set, or else the given one. */
  public static long nanos(HttpServerRequest request, long otherwiseNanos) {
    String header = request.getHeader("grpc-timeout");
    Matcher timeout = header == null ? null : TIMEOUT.matcher(header);
    if (timeout == null || !timeout.matches()) {
      return otherwiseNanos;
    }
    TimeUnit unit =
        switch (timeout.group(2)) {
          case "H" -> TimeUnit.HOURS;
          case "M" -> TimeUnit.MINUTES;
          case "S" -> TimeUnit.SECONDS;
          case "m" -> TimeUnit.MILLISECONDS;
          case "u" -> TimeUnit.MICROSECONDS;
          default -> TimeUnit.NANOSECONDS;
        };
    return unit.toNanos(Long.parseLong(timeout.group(1)));
  }
}
