package io.quorate.system.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.etcd.v3.Event;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.LeaseLeasesResponse;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import java.util.Comparator;
import java.util.List;

/**
 * Removes from a response what docs/reference/ETCD-DIFFERENCES.md lists as different, so that the
 * rest can be compared.
 */
final class Differences {
  private Differences() {}

  static Message remove(Message request, Message response) {
    Message.Builder builder = response.toBuilder();
    var header = builder.getDescriptorForType().findFieldByName("header");
    builder.setField(header, ResponseHeader.newBuilder().setRevision(revisionOf(response)).build());
    if (builder instanceof RangeResponse.Builder range) {
      remove((RangeRequest) request, range);
    } else if (builder instanceof TxnResponse.Builder txn) {
      remove((TxnRequest) request, txn);
    } else if (builder instanceof LeaseTimeToLiveResponse.Builder lease) {
      List<ByteString> keys =
          lease.getKeysList().stream()
              .sorted(ByteString.unsignedLexicographicalComparator())
              .toList();
      lease.clearKeys().addAllKeys(keys).setTTL(Math.min(lease.getTTL(), 1));
    } else if (builder instanceof LeaseLeasesResponse.Builder leases) {
      var sorted =
          leases.getLeasesList().stream()
              .sorted(Comparator.comparingLong(LeaseLeasesResponse.Status::getID))
              .toList();
      leases.clearLeases().addAllLeases(sorted);
    }
    return builder.build();
  }

  private static void remove(TxnRequest request, TxnResponse.Builder response) {
    List<RequestOp> operations =
        response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    for (int i = 0; i < Math.min(operations.size(), response.getResponsesCount()); i++) {
      if (operations.get(i).hasRequestRange()) {
        remove(
            operations.get(i).getRequestRange(),
            response.getResponsesBuilder(i).getResponseRangeBuilder());
      } else if (operations.get(i).hasRequestTxn()) {
        remove(
            operations.get(i).getRequestTxn(),
            response.getResponsesBuilder(i).getResponseTxnBuilder());
      }
    }
  }

  /** etcd leaves the lease out of some reads of keys only, and orders equal rows in any way. */
  private static void remove(RangeRequest request, RangeResponse.Builder response) {
    for (KeyValue.Builder row : response.getKvsBuilderList()) {
      KeyValue whole = row.build();
      switch (request.getSortTarget()) {
        case VERSION -> row.clear().setVersion(whole.getVersion());
        case CREATE -> row.clear().setCreateRevision(whole.getCreateRevision());
        case MOD -> row.clear().setModRevision(whole.getModRevision());
        case VALUE -> row.clear().setValue(whole.getValue());
        case KEY, UNRECOGNIZED -> row.setLease(request.getKeysOnly() ? 0 : whole.getLease());
      }
    }
  }

  /**
   * Orders the events of a revision by key. etcd has lost the previous values at its compact
   * revision.
   */
  static List<Event> remove(List<Event> events, long compactRevision) {
    return events.stream()
        .map(event ->
            event.getKv().getModRevision() == compactRevision
                ? event.toBuilder().clearPrevKv().build()
                : event)
        .sorted(
            Comparator.comparingLong((Event event) -> event.getKv().getModRevision())
                .thenComparing(
                    event -> event.getKv().getKey(),
                    ByteString.unsignedLexicographicalComparator()))
        .toList();
  }

  static long revisionOf(Message response) {
    return ((ResponseHeader)
            response.getField(response.getDescriptorForType().findFieldByName("header")))
        .getRevision();
  }
}
