package io.quorate.storage.data.raft.transport;

import io.quorate.internal.v1.RaftHello;

/** What the nodes of tests say of themselves. */
public final class Hellos {
  private Hellos() {}

  public static RaftHello of(String nodeId) {
    return RaftHello.newBuilder()
        .setClusterName("test")
        .setClusterId("id")
        .setNodeId(nodeId)
        .setNodeIncarnation("incarnation-" + nodeId)
        .setFrameFormat(RaftFrames.FORMAT)
        .build();
  }
}
