package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.OptionalLong;

/**
 * A follower's applied index, as an extra field of JRaft's reply to a heartbeat. A second field
 * says that its download of a snapshot is queued. Nodes of earlier versions ignore the fields that
 * they don't send.
 */
final class AppliedIndexField {
  private static final int NUMBER = 120;
  private static final int SNAPSHOT_QUEUED = 121;

  private AppliedIndexField() {}

  static AppendEntriesResponse add(
      AppendEntriesResponse reply, long appliedIndex, boolean isSnapshotQueued) {
    UnknownFieldSet.Builder fields =
        UnknownFieldSet.newBuilder().addField(NUMBER, varint(appliedIndex));
    if (isSnapshotQueued) {
      fields.addField(SNAPSHOT_QUEUED, varint(1));
    }
    return reply.toBuilder().setUnknownFields(fields.build()).build();
  }

  private static UnknownFieldSet.Field varint(long value) {
    return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
  }

  static boolean isSnapshotQueued(AppendEntriesResponse reply) {
    return reply.getUnknownFields().hasField(SNAPSHOT_QUEUED);
  }

  static OptionalLong read(AppendEntriesResponse reply) {
    List<Long> values = reply.getUnknownFields().getField(NUMBER).getVarintList();
    return values.isEmpty() ? OptionalLong.empty() : OptionalLong.of(values.get(0));
  }
}
