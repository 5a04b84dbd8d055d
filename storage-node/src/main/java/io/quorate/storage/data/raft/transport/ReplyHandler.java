package io.quorate.storage.data.raft.transport;

import java.io.IOException;

/** Receives the outcome of a call to a peer: a reply or a failure, once. Must not block. */
public interface ReplyHandler {
  /**
   * Handles the reply. Runs on the stream's event loop.
   *
   * @throws IOException when the reply is malformed; the stream is then closed
   */
  void replied(int kind, FramePayload reply) throws IOException;

  /**
   * The call failed without a reply. Runs on any thread, including the caller's.
   *
   * @param error a {@link java.util.concurrent.TimeoutException} after the call's deadline
   */
  void failed(Exception error);

  /** Whether the call continues although its deadline has passed. A timer polls it from then on. */
  default boolean isProgressing() {
    return false;
  }
}
