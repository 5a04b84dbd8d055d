package io.quorate.storage.data.raft.transport;

import java.io.IOException;

/** Handles the requests of one accepted stream; replies go to {@link ServerStream#reply}. */
public interface RequestHandler {
  /**
   * Handles a request. Runs on the stream's event loop, in the order in which the peer sent them.
   *
   * @param call the call id to reply to, once
   * @throws IOException when the request is malformed; the stream is then closed
   */
  void request(long call, int kind, FramePayload request) throws IOException;

  /** The stream has closed. Called once, on any thread. */
  void closed();
}
