package io.quorate.storage.data.apply.state;

import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnRequestKey;
import org.jspecify.annotations.Nullable;

/** One tenant's commit records, by commit number and by request id. Immutable. */
record CommitRecordIndex(
    int tenantId, LongTrie<TxnRecord> byNumber, HashBuckets<TxnRecord> byRequest, int count) {
  static CommitRecordIndex empty(int tenantId) {
    return new CommitRecordIndex(tenantId, LongTrie.empty(), HashBuckets.empty(), 0);
  }

  /** Adds a record that is absent, or removes one that is present. */
  CommitRecordIndex changed(TxnRecord record, boolean adds) {
    TxnRecord value = adds ? record : null;
    return new CommitRecordIndex(
        tenantId,
        byNumber.with(record.getNumber(), value),
        record.hasRequest()
            ? byRequest.with(record.getRequest().getIdLow(), record.getNumber(), value)
            : byRequest,
        count + (adds ? 1 : -1));
  }

  @Nullable TxnRecord withIdOf(TxnRequestKey request) {
    return byRequest.find(
        request.getIdLow(), record -> record.getRequest().getIdHigh() == request.getIdHigh());
  }
}
