package io.quorate.storage.data.raft.log;

/**
 * A replica's term and its vote in that term.
 *
 * @param votedFor the engine's name of the peer, empty for no vote
 */
public record Vote(long term, String votedFor) {
  static final Vote NONE = new Vote(0, "");
}
