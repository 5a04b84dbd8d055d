package io.quorate.storage.data.mvcc.mapdb;

import java.util.function.BooleanSupplier;

/** Bounds the rate of work in the background, so that it leaves disk and CPU to requests. */
public interface BackgroundRateLimit {
  /** No rate limit. */
  BackgroundRateLimit UNLIMITED = (bytes, cancelled) -> {};

  /**
   * Blocks until the rate limit allows this many bytes.
   *
   * @throws java.util.concurrent.CancellationException as soon as {@code cancelled} returns true
   */
  void pass(int bytes, BooleanSupplier cancelled);
}
