package io.quorate.gateway.watch;

import io.quorate.model.watch.Positions;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpConnection;
import org.jspecify.annotations.Nullable;

/** The stream of one watching client. On its event loop only; throws nothing. */
public interface WatchSink {
  /**
   * Begins the stream.
   *
   * @param whenGone runs when the client disconnects, at once if it already has
   */
  void begin(Positions at, Runnable whenGone);

  void changes(WatchPage page);

  /** Sends a progress notification: no other changes up to this position. Also a heartbeat. */
  void progress(Positions at);

  /**
   * Ends the stream with an error, and with a resume position where possible.
   *
   * @param at the position that the client has reached
   */
  void end(QuorateException why, Positions at);

  /** Aborts a stream that was ended, dropping what the client has not read, including the end. */
  void cut();

  /** Whether backpressure applies: the client must read before more is sent. */
  boolean isFull();

  /** Runs a task once, when the write queue has drained. */
  void whenDrained(Runnable task);

  /** Whether the client may stop reading for any time, while its tenant's buffer has room. */
  default boolean mayStall() {
    return false;
  }

  /**
   * Whether the caller's rights are polled, and so may be seconds old. Access is then checked more
   * often.
   */
  default boolean hasPolledRights() {
    return false;
  }

  /**
   * Whether it only wakes a request that has its own limits. The limits on watches then don't
   * apply.
   */
  default boolean isWaiter() {
    return false;
  }

  /** The client's connection; null unless the watch is a stream of its own. */
  default @Nullable HttpConnection connection() {
    return null;
  }
}
