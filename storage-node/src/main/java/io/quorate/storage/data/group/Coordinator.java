package io.quorate.storage.data.group;

import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.command.Command;
import java.util.concurrent.CompletionStage;

/** A group's side of transactions over several groups. Thread-safe and non-blocking. */
public interface Coordinator {
  /** Serves a call of another group, or of this node. */
  CompletionStage<TxnReply> serve(TxnCall call);

  /**
   * Runs a transaction of several shards in two phases, at its tenant's home group.
   *
   * @param waitMs how long it may wait for locks and for groups, before its commit point
   * @return fails with a {@link io.quorate.proto.error.QuorateException}
   */
  CompletionStage<Outcome> run(Command.Data transaction, int waitMs);
}
