package io.quorate.cli.follow;

import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Warns once a minute while the keys can't be read, and enforces the limit. For one thread. */
final class OutageReport {
  private final Consumer<String> log;
  private final @Nullable Duration limit;
  private long startNanos;
  private long warnings;

  OutageReport(Consumer<String> log, @Nullable Duration limit) {
    this.log = log;
    this.limit = limit;
  }

  /** Throws the error if the outage has reached its limit. */
  void failed(QuorateException error, long nowNanos) {
    if (warnings == 0) {
      startNanos = nowNanos;
    }
    Duration length = Duration.ofNanos(nowNanos - startNanos);
    if (limit != null && length.compareTo(limit) >= 0) {
      throw error.prefixed("--max-outage has passed: ");
    }
    if (length.toMinutes() >= warnings) {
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
    if (warnings > 0) {
      warnings = 0;
      log.accept("the keys can be read again");
    }
  }
}
