package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.StepResult;
import java.util.List;

/** Converts keys, ranges and records between etcd's messages and Quorate's types. Pure. */
final class Messages {
  private static final byte[] NO_END = {};
  private static final ByteString FROM_KEY = ByteString.copyFrom(new byte[1]);

  private Messages() {}

  /** Checks the key of a write. */
  static byte[] key(ByteString key) {
    requireKey(key);
    return Keys.check(key.toByteArray());
  }

  static void requireKey(ByteString key) {
    if (key.isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
  }

  /** Converts a range. An empty end means one key, and a zero byte means no end. */
  static KeyRange range(ByteString key, ByteString end) {
    if (end.isEmpty()) {
      byte[] only = key(key);
      return new KeyRange(only, Keys.successor(only));
    }
    // No key is empty, so "from the zero byte on" is all keys, also for the rights of a role.
    return new KeyRange(
        key.equals(FROM_KEY) ? NO_END : bound(key), end.equals(FROM_KEY) ? NO_END : bound(end));
  }

  /** A page continues at its last key with a zero byte appended, which is one byte more. */
  private static byte[] bound(ByteString bound) {
    return bound.size() == Limits.MAX_KEY_BYTES + 1
        ? bound.toByteArray()
        : Keys.checkBound(bound.toByteArray());
  }

  /** The key of a range in etcd's form. */
  static ByteString keyOf(KeyRange range) {
    return range.start().length == 0 ? FROM_KEY : wrap(range.start());
  }

  /** The end of a range in etcd's form. */
  static ByteString endOf(KeyRange range) {
    if (isOneKey(range.start(), range.end())) {
      return ByteString.EMPTY;
    }
    return range.end().length == 0 ? FROM_KEY : wrap(range.end());
  }

  static boolean isOneKey(byte[] start, byte[] end) {
    return start.length > 0
        && start.length <= Limits.MAX_KEY_BYTES
        && KeyRange.isOneKey(start, end);
  }

  static RangeQuery query(RangeRequest request) {
    check(request);
    KeyRange range = range(request.getKey(), request.getRangeEnd());
    int limit =
        request.getLimit() > 0
            ? (int) Math.min(request.getLimit(), RangeQuery.NO_LIMIT)
            : RangeQuery.NO_LIMIT;
    return new RangeQuery(
        range.start(),
        range.end(),
        request.getCountOnly() ? 0 : limit,
        request.getKeysOnly(),
        switch (request.getSortTarget()) {
          case KEY, UNRECOGNIZED -> RangeQuery.Order.KEY;
          case VERSION -> RangeQuery.Order.VERSION;
          case CREATE -> RangeQuery.Order.CREATE_REVISION;
          case MOD -> RangeQuery.Order.MOD_REVISION;
          case VALUE -> RangeQuery.Order.VALUE;
        },
        request.getSortOrder() == RangeRequest.SortOrder.DESCEND,
        bounds(request.getMinModRevision(), request.getMaxModRevision()),
        bounds(request.getMinCreateRevision(), request.getMaxCreateRevision()));
  }

  static void check(RangeRequest request) {
    requireKey(request.getKey());
    if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      throw EtcdError.INVALID_SORT.exception();
    }
  }

  private static RangeQuery.Bounds bounds(long min, long max) {
    return new RangeQuery.Bounds(Math.max(0, min), max == 0 ? Long.MAX_VALUE : Math.max(0, max));
  }

  static KeyValue keyValue(Entry entry) {
    return KeyValue.newBuilder()
        .setKey(wrap(entry.key()))
        .setCreateRevision(entry.createRevision())
        .setModRevision(entry.modRevision())
        .setVersion(entry.version())
        .setValue(wrap(entry.value()))
        .setLease(entry.end().leaseId())
        .build();
  }

  /** A response with only these rows. */
  static RangeResponse.Builder rows(List<Entry> entries) {
    RangeResponse.Builder response = RangeResponse.newBuilder();
    entries.forEach(entry -> response.addKvs(keyValue(entry)));
    return response;
  }

  static RangeResponse response(ResponseHeader header, StepResult.Rows rows) {
    return rows(rows.entries())
        .setHeader(header)
        .setCount(rows.count())
        .setMore(rows.more())
        .build();
  }

  static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}
