package io.quorate.proto.frame;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;

/**
 * The time that a frame spent on a storage node, by stage for writes. In microseconds.
 *
 * @param totalMicros from the frame's arrival to its reply
 * @param queuedMicros how long a write waited for a log entry
 * @param loggedMicros until a quorum had the entry on disk
 * @param appliedMicros until the entry was applied
 */
public record NodeTimes(
    long totalMicros, long queuedMicros, long loggedMicros, long appliedMicros) {

  NodeTimes within(long total) {
    return new NodeTimes(total, queuedMicros, loggedMicros, appliedMicros);
  }

  void write(ByteWriter out) {
    out.varint(totalMicros).varint(queuedMicros).varint(loggedMicros).varint(appliedMicros);
  }

  static NodeTimes read(ByteReader in) {
    return new NodeTimes(in.varint(), in.varint(), in.varint(), in.varint());
  }
}
