package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory.ConfigHelper;
import com.alipay.sofa.jraft.rpc.RpcClient;
import java.util.function.Supplier;

/**
 * JRaft's node options, extended with the transport of the replica's node.
 *
 * <p>JRaft loads one RPC factory per process. These options tell the factory which node a client is
 * for when several nodes run in one process, as they do in tests.
 */
final class TransportNodeOptions extends NodeOptions implements ConfigHelper<RpcClient> {
  /** Election timeouts without a reply from a quorum until a leader steps down. */
  private static final int SILENT_ELECTION_TIMEOUTS = 3;

  private final Supplier<RpcClient> client;

  TransportNodeOptions(Supplier<RpcClient> client) {
    this.client = client;
  }

  /**
   * How long a leader stays in office without replies from a quorum; JRaft's default is one
   * election timeout. No read relies on this lease, and followers elect a new leader regardless of
   * it, so a leader with slow followers can safely stay.
   */
  @Override
  public int getLeaderLeaseTimeoutMs() {
    return SILENT_ELECTION_TIMEOUTS * getElectionTimeoutMs();
  }

  RpcClient newClient() {
    return client.get();
  }

  @Override
  public void config(RpcClient made) {
    // The client gets its transport when it is created.
  }
}
