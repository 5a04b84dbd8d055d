package io.quorate.proto.rpc;

import io.quorate.proto.op.Change;
import io.quorate.proto.op.Limits;
import io.quorate.proto.watch.Positions;
import io.quorate.v1.KeyChange;
import io.quorate.v1.WatchResponse;
import io.quorate.v1.WatchTransaction;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Packs transactions into {@code Watch/Watch} responses within the default message size limit of
 * gRPC clients. A larger transaction continues in the next response. The resume token moves past it
 * only in the last of these, so a client that reconnects in between receives all of it again.
 */
public final class WatchResponses {
  /** Per-change overhead: tags, lengths, and the group and revision of its transaction. */
  private static final int OVERHEAD_BYTES = 64;

  private final Consumer<WatchResponse> out;
  private WatchResponse.Builder response = WatchResponse.newBuilder();
  private Positions complete;
  private long bytes;

  /**
   * Starts with an empty response.
   *
   * @param before the positions delivered to the client so far
   */
  public WatchResponses(Positions before, Consumer<WatchResponse> out) {
    this.complete = before;
    this.out = out;
  }

  /**
   * Adds the changes of one revision of a group.
   *
   * @param at the client's positions after these changes
   */
  public void add(String group, long revision, List<Change> changes, Positions at) {
    WatchTransaction.@Nullable Builder transaction = null;
    for (Change change : changes) {
      KeyChange message = WatchMessages.message(change);
      int size = message.getSerializedSize();
      if (bytes > 0 && bytes + size > Limits.MAX_GRPC_RESPONSE_BYTES) {
        send(complete);
        transaction = null;
      }
      if (transaction == null) {
        transaction = response.addTransactionsBuilder().setGroup(group).setRevision(revision);
      }
      transaction.addChanges(message);
      bytes += size + OVERHEAD_BYTES;
    }
    complete = at;
  }

  /** Sends the last response, which may be only a progress notification. */
  public void end(Positions after) {
    send(after);
  }

  private void send(Positions at) {
    out.accept(response.setResumeToken(at.text()).build());
    response = WatchResponse.newBuilder();
    bytes = 0;
  }
}
