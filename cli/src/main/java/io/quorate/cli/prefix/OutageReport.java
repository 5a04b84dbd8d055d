package io.quorate.cli.prefix;

import io.quorate.client.RestoreInProgressException;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Warns once a minute while the keys can't be read, and enforces the limit. For one thread. */
final class OutageReport {

  private static final Duration QUIET_REVERT = Duration.ofSeconds(30);

  private final Consumer<String> log;
  private final @Nullable Duration limit;
  private boolean isFailing;
  private long startNanos;
  private long warnings;

  OutageReport(Consumer<String> log, @Nullable Duration limit) {
    this.log = log;
    this.limit = limit;
  }

  /** Throws the error if the outage has reached its limit. */
  void failed(QuorateException error, long nowNanos) {
    if (!isFailing) {
      isFailing = true;
      startNanos = nowNanos;
    }
    Duration length = Duration.ofNanos(nowNanos - startNanos);
    if (limit != null && length.compareTo(limit) >= 0) {
      throw error.prefixed("--max-outage has passed: ");
    }
    boolean isExpected =
        error instanceof RestoreInProgressException && length.compareTo(QUIET_REVERT) < 0;
    if (!isExpected && length.toMinutes() >= warnings) {
      warnings = length.toMinutes() + 1;
      log.accept(
          "warning: can't read the keys, retrying: "
              + error.code().code()
              + ": "
              + error.detail()
              + (error.code().httpStatus() == 401 ? "; sign in again with quorate login" : ""));
    }
  }

  void succeeded() {
    isFailing = false;
    if (warnings > 0) {
      warnings = 0;
      log.accept("the keys can be read again");
    }
  }
}
