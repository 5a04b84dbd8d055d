package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import org.jspecify.annotations.Nullable;

/**
 * The RPC factory that JRaft's service loader picks instead of Bolt. The class and its constructor
 * are public only for the loader.
 */
@SPI(name = "quorate", priority = 100)
public final class TransportRpcFactory implements RaftRpcFactory {

  @Override
  public void registerProtobufSerializer(String className, Object... args) {
    // RaftMessage lists the messages; there is no registry of serializers to fill.
  }

  /** Called with a group's options right before {@link #createRpcClient} gets what this returns. */
  @Override
  public ConfigHelper<RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
    return (TransportNodeOptions) options;
  }

  @Override
  public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
    if (helper instanceof TransportNodeOptions options) {
      return options.newClient();
    }
    throw new IllegalStateException("an RPC client without a transport");
  }

  @Override
  public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
    throw new UnsupportedOperationException("requests come in by RaftTransport.bind");
  }
}
