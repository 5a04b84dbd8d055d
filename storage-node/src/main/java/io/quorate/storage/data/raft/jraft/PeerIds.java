package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import java.util.regex.Pattern;

/**
 * Converts between node ids and JRaft's peer ids.
 *
 * <p>JRaft identifies a peer by address and persists that in its log and votes. A node's address
 * may change, but its id never does. So the id takes the place of the host name, with a fixed dummy
 * port, and the transport resolves the real address when it connects.
 */
final class PeerIds {
  private static final int PORT = 1;

  /** Ids that are safe in JRaft's peer syntax, where colons, commas and slashes are separators. */
  private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  private PeerIds() {}

  static PeerId of(String nodeId) {
    if (!NODE_ID.matcher(nodeId).matches()) {
      throw new IllegalArgumentException("not a node id: " + nodeId);
    }
    return new PeerId(nodeId, PORT);
  }

  static String nodeId(PeerId peer) {
    return peer.getIp();
  }

  static String nodeId(Endpoint endpoint) {
    return endpoint.getIp();
  }
}
