package io.quorate.storage.data.commit;

import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.model.routing.RoutingTable;
import java.util.Collection;
import java.util.concurrent.CompletionStage;
import org.slf4j.LoggerFactory;

/** The cluster, as the two-phase commit uses it. Thread-safe and non-blocking. */
public interface TxnPeers {
  long DISCARD_TIMEOUT_MS = 1_000;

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
   * Tells a participant to delete the intents or receipts of some attempts. If the call is lost,
   * its {@link OrphanedIntents} finds them within a second.
   */
  default void discard(int tenantId, String groupId, Collection<Long> ids) {
    TxnCall.Builder call = TxnCall.newBuilder().setGroupId(groupId);
    call.getCommandBuilder().setTenantId(tenantId).getResolveBuilder().addAllAborts(ids);
    call(call.build(), DISCARD_TIMEOUT_MS)
        .whenComplete((reply, error) -> {
          if (error != null) {
            LoggerFactory.getLogger(TxnPeers.class)
                .debug(
                    "intents not discarded, the participant will inquire group={}", groupId, error);
          }
        });
  }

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
