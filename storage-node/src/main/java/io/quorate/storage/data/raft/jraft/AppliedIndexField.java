package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.OptionalLong;

/**
 * A follower's applied index, as an extra field of JRaft's reply to a heartbeat. Nodes of earlier
 * versions ignore the field, and don't send it.
 */
final class AppliedIndexField {
  private static final int NUMBER = 120;

  private AppliedIndexField() {}

  static AppendEntriesResponse add(AppendEntriesResponse reply, long appliedIndex) {
    UnknownFieldSet.Field field =
        UnknownFieldSet.Field.newBuilder().addVarint(appliedIndex).build();
    return reply.toBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(NUMBER, field).build())
        .build();
  }

  static OptionalLong read(AppendEntriesResponse reply) {
    List<Long> values = reply.getUnknownFields().getField(NUMBER).getVarintList();
    return values.isEmpty() ? OptionalLong.empty() : OptionalLong.of(values.get(0));
  }
}
