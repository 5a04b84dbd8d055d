package io.quorate.storage.data.commit;

import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.routing.RoutingTable;
import java.util.concurrent.CompletionStage;

/** The cluster, as the two-phase commit uses it. Thread-safe and non-blocking. */
public interface TxnPeers {
  /** Calls the probable leader of a group. It fails if that does not reply within the timeout. */
  CompletionStage<TxnReply> call(TxnCall call, long timeoutMs);

  /**
   * The newest routes that this node knows.
   *
   * @throws io.quorate.proto.error.QuorateException while it has no catalog
   */
  RoutingTable routing();

  long randomId();

  /**
   * Whether a group that the routes of an epoch named is gone. A group that was removed had no
   * intents and no records left. A group that a recovered catalog has lost never serves again, so
   * its open transactions are given up, and the recovery warns of that.
   */
  default boolean isRemoved(String groupId, long epoch) {
    RoutingTable routing = routing();
    return routing.epoch() >= epoch && !routing.hasGroup(groupId);
  }
}
