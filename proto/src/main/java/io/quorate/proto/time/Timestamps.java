package io.quorate.proto.time;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Formats Unix milliseconds as the API's timestamps: RFC 3339 in UTC. */
public final class Timestamps {
  private Timestamps() {}

  public static String of(long ms) {
    return Instant.ofEpochMilli(ms).toString();
  }

  /** Null for 0, which records store for a time that is not set. */
  public static @Nullable String orNull(long ms) {
    return ms == 0 ? null : of(ms);
  }
}
