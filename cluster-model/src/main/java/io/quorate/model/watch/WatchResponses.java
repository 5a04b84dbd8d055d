package io.quorate.model.watch;

import io.quorate.proto.op.Change;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.TransactionPart;
import io.quorate.v1.KeyChange;
import io.quorate.v1.WatchResponse;
import io.quorate.v1.WatchTransaction;
import java.util.List;
import java.util.function.Consumer;

/**
 * Packs transactions into {@code Watch/Watch} responses within the default message size limit of
 * gRPC clients. A larger transaction continues in the next response. The resume token moves past it
 * only in the last of these, so a client that reconnects in between receives all of it again.
 */
public final class WatchResponses {
  /** Per-change overhead: tags, lengths, and the other fields of its transaction. */
  private static final int OVERHEAD_BYTES = 64;

  private WatchResponses() {}

  /**
   * Emits one or more responses. Without transactions, the response is a progress notification.
   *
   * @param before the positions delivered to the client so far
   * @param after the client's positions after the last response
   */
  public static void pack(
      Positions before,
      List<RevisionChanges> transactions,
      Positions after,
      Consumer<WatchResponse> out) {
    WatchResponse.Builder response = WatchResponse.newBuilder();
    Positions complete = before;
    long bytes = 0;
    for (RevisionChanges next : transactions) {
      if (next.changes().isEmpty()) {
        if (bytes + OVERHEAD_BYTES > Limits.MAX_GRPC_RESPONSE_BYTES) {
          out.accept(response.setResumeToken(complete.text()).build());
          response = WatchResponse.newBuilder();
          bytes = 0;
        }
        var _ = add(next, response);
        bytes += OVERHEAD_BYTES;
      }
      WatchTransaction.Builder transaction = null;
      for (Change change : next.changes()) {
        KeyChange message = WatchMessages.message(change);
        int size = message.getSerializedSize();
        if (bytes > 0 && bytes + size > Limits.MAX_GRPC_RESPONSE_BYTES) {
          if (transaction != null) {
            transaction.setContinued(true);
          }
          out.accept(response.setResumeToken(complete.text()).build());
          response = WatchResponse.newBuilder();
          bytes = 0;
          transaction = null;
        }
        if (transaction == null) {
          transaction = add(next, response);
        }
        transaction.addChanges(message);
        bytes += size + OVERHEAD_BYTES;
      }
      complete = next.at();
    }
    out.accept(response.setResumeToken(after.text()).build());
  }

  /** Adds a transaction without its changes. */
  private static WatchTransaction.Builder add(
      RevisionChanges event, WatchResponse.Builder response) {
    WatchTransaction.Builder message =
        response.addTransactionsBuilder().setGroup(event.group()).setRevision(event.revision());
    TransactionPart part = event.transaction();
    return part == null
        ? message
        : message.setTransactionId(part.transactionId()).setParts(part.parts());
  }
}
