package io.quorate.storage.data.raft.transport;

/** Receives the transport's events about peers. Called on event loops: must not block. */
public interface PeerListener {
  /** A peer whose identity was verified opened a stream. */
  RequestHandler accepted(ServerStream stream);

  /** The outbound stream to a node is ready for calls. */
  void connected(String nodeId);

  /** The process of a node ended. */
  void gone(String nodeId);
}
