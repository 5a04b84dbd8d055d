package io.quorate.storage.cluster.rpc;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/** A NOT_LEADER error between nodes, with the leader hint. */
public final class NotLeaderException extends QuorateException {
  private static final long serialVersionUID = 1L;

  private final String leader;

  public NotLeaderException(String detail, String leader) {
    super(ErrorCode.NOT_LEADER, detail);
    this.leader = leader;
  }

  /** The leader's address in the catalog; empty if the node knows of no leader. */
  public String leader() {
    return leader;
  }
}
