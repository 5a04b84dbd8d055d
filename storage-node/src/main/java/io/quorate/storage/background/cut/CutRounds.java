package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.client.PeerCalls;
import java.util.concurrent.CompletionStage;

/** Delivers the two rounds of a cut to a node. The coordinator enforces the timeouts. */
public interface CutRounds {
  CompletionStage<RoundReply> observe(String nodeId, ObserveRequest request, long timeoutMs);

  CompletionStage<RoundReply> confirm(String nodeId, ConfirmRequest request, long timeoutMs);

  /** Calls this node's participant directly, and the others over the network. */
  static CutRounds of(String selfId, CutParticipant self, PeerCalls peers) {
    return new CutRounds() {
      @Override
      public CompletionStage<RoundReply> observe(
          String nodeId, ObserveRequest request, long timeoutMs) {
        return nodeId.equals(selfId)
            ? self.observe(request)
            : peers.call(nodeId, Methods.CUTS_OBSERVE, request, timeoutMs);
      }

      @Override
      public CompletionStage<RoundReply> confirm(
          String nodeId, ConfirmRequest request, long timeoutMs) {
        return nodeId.equals(selfId)
            ? self.confirm(request)
            : peers.call(nodeId, Methods.CUTS_CONFIRM, request, timeoutMs);
      }
    };
  }
}
