package io.quorate.cli.bench.direct;

import io.quorate.proto.key.Shards;
import java.util.Arrays;

/**
 * Leader cache: the node that leads a key's group, learned from redirects.
 *
 * <p>A client of the public API does not know its tenant's shard count, only that it is a power of
 * two. A key's shard at the maximum count determines its shard at any smaller count. So leaders are
 * cached by the former, and a new leader is also the guess for sibling slots without one. Runs on
 * one event loop.
 */
final class LeaderTable {
  private static final int SLOTS = Shards.MAX_SHARDS;

  /** A tenant's default shard count. */
  private static final int USUAL_SHARDS = 16;

  private static final byte UNKNOWN = -1;

  private final byte[] nodes = new byte[SLOTS];

  LeaderTable() {
    Arrays.fill(nodes, UNKNOWN);
  }

  static int slot(byte[] key) {
    return Shards.shardOf(key, SLOTS);
  }

  /** The index of the slot's leader; {@code otherwise} if it is unknown. */
  int node(int slot, int otherwise) {
    return nodes[slot] == UNKNOWN ? otherwise : nodes[slot];
  }

  void learn(int slot, int node) {
    for (int sibling = slot % USUAL_SHARDS; sibling < SLOTS; sibling += USUAL_SHARDS) {
      if (nodes[sibling] == UNKNOWN) {
        nodes[sibling] = (byte) node;
      }
    }
    nodes[slot] = (byte) node;
  }
}
