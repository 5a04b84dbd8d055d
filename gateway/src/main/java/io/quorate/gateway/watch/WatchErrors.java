package io.quorate.gateway.watch;

import io.quorate.gateway.problem.ProblemException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.json.JsonObject;

/** Maps a group's reply without changes to the error that ends a watch. */
final class WatchErrors {
  private WatchErrors() {}

  static boolean isStale(ReadResult result) {
    return result instanceof ReadResult.Refused refused && refused.code() == ErrorCode.STALE_EPOCH;
  }

  static QuorateException of(String groupId, ReadResult result) {
    if (result instanceof ReadResult.Compacted compacted) {
      // The lowest revision from which a watch can be resumed.
      long lowest = compacted.compactRevision();
      return new ProblemException(
          ErrorCode.REVISION_COMPACTED,
          compacted.detail(groupId),
          new JsonObject().put("group", groupId).put("compact_revision", lowest));
    }
    if (result instanceof ReadResult.Refused refused) {
      return refused.code().error("group " + groupId + ": " + refused.detail());
    }
    throw new IllegalStateException("unexpected result of a read of changes: " + result.getClass());
  }
}
