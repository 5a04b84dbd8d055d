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

  /**
   * @param lowest the lowest revision after which a watch can be resumed
   */
  static QuorateException compacted(String groupId, String detail, long lowest) {
    return new ProblemException(
        ErrorCode.REVISION_COMPACTED,
        detail,
        new JsonObject().put("group", groupId).put("compact_revision", lowest));
  }

  static QuorateException of(String groupId, ReadResult result) {
    if (result instanceof ReadResult.Compacted compacted) {
      return compacted(groupId, compacted.detail(groupId), compacted.compactRevision());
    }
    if (result instanceof ReadResult.Refused refused) {
      return refused.code().error("group " + groupId + ": " + refused.detail());
    }
    throw new IllegalStateException("unexpected result of a read of changes: " + result.getClass());
  }
}
