package io.quorate.gateway.watch;

import io.quorate.model.watch.Positions;
import io.vertx.core.Future;

/** A watch that has started. On its event loop only. */
public interface OpenWatch {
  /** The position up to which all changes were passed to its sink. */
  Positions position();

  /**
   * Makes the position catch up with the groups soon. Otherwise it moves only with a change that
   * its feed follows, or when a long poll times out.
   *
   * @return completes when the groups have responded; the position may follow a moment later
   */
  Future<?> advance();
}
