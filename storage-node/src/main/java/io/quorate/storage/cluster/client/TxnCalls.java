package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.data.commit.PrepareBatches;
import io.quorate.storage.data.commit.TxnPeers;
import java.security.SecureRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Connects the two-phase commit to the catalog, and to the leaders of other groups. Thread-safe.
 */
public final class TxnCalls implements TxnPeers {
  private final CatalogFeed feed;
  private final PrepareBatches batches;
  private final SecureRandom random = new SecureRandom();

  /**
   * Creates the connection.
   *
   * @param local serves the calls for groups that this node leads
   */
  public TxnCalls(
      String nodeId,
      PeerCalls peers,
      CatalogFeed feed,
      Function<TxnCall, CompletionStage<TxnReply>> local) {
    this.feed = feed;
    LeaderCalls<TxnCall, TxnReply> leaders =
        new LeaderCalls<>(nodeId, peers, feed, Methods.TRANSACTIONS_CALL, local);
    this.batches =
        new PrepareBatches((call, timeoutMs) -> leaders.call(call.getGroupId(), call, timeoutMs));
  }

  @Override
  public CompletionStage<TxnReply> call(TxnCall call, long timeoutMs) {
    return batches.call(call, timeoutMs);
  }

  @Override
  public RoutingTable routing() {
    return feed.routing();
  }

  @Override
  public long randomId() {
    return random.nextLong();
  }
}
