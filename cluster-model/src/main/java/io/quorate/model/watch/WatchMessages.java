package io.quorate.model.watch;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Modification;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.KeyChange;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

/** Converts watch requests and changes from and to the messages of watch.proto. */
public final class WatchMessages {
  private WatchMessages() {}

  /**
   * Returns the keys to watch, and the filter on their changes.
   *
   * @throws QuorateException if the range is invalid, or both a resume token and a start revision
   *     are set
   */
  public static WatchedKeys keys(int tenantId, WatchRequest request) {
    byte[] key = request.getKey().toByteArray();
    boolean hasRange = !request.getStart().isEmpty() || !request.getEnd().isEmpty();
    int ways = (key.length > 0 ? 1 : 0) + (request.getPrefix().isEmpty() ? 0 : 1);
    if (ways + (hasRange ? 1 : 0) > 1) {
      throw QuorateException.invalid("give one of: key, prefix, or start and end");
    }
    if (!request.getResumeToken().isEmpty() && request.getStartRevision() != 0) {
      throw QuorateException.invalid("set resume_token or start_revision, not both");
    }
    ChangeFilter filter =
        new ChangeFilter(
            !request.getWithoutPuts(),
            !request.getWithoutDeletes(),
            request.getPreviousValues(),
            request.getTransactions(),
            false);
    if (key.length > 0) {
      return WatchedKeys.ofKey(tenantId, Keys.check(key), filter);
    }
    if (!request.getPrefix().isEmpty()) {
      byte[] prefix = Keys.checkBound(request.getPrefix().toByteArray());
      return WatchedKeys.ofPrefix(tenantId, prefix, filter);
    }
    byte[] start = Keys.checkBound(request.getStart().toByteArray());
    byte[] end = Keys.checkBound(request.getEnd().toByteArray());
    return new WatchedKeys(tenantId, start, end, filter);
  }

  public static WatchStart start(WatchRequest request) {
    if (!request.getResumeToken().isEmpty()) {
      return new WatchStart.Resume(request.getResumeToken());
    }
    return request.getStartRevision() != 0
        ? new WatchStart.FromRevision(request.getStartRevision())
        : new WatchStart.Now();
  }

  /** A progress notification: a response without changes. */
  public static WatchResponse progress(Positions at) {
    return WatchResponse.newBuilder().setResumeToken(at.text()).build();
  }

  static KeyChange message(Change change) {
    KeyChange.Builder message =
        KeyChange.newBuilder()
            .setKey(UnsafeByteOperations.unsafeWrap(change.key()))
            .setHasPreviousValue(change.hasPreviousValue());
    Entry put = change.put();
    if (put != null) {
      message.setPut(Records.message(put));
    }
    Modification modified = change.modified();
    if (modified != null) {
      message.setModifiedAtMs(modified.timeMs());
      if (modified.author() != null) {
        message.setModifiedBy(Records.message(modified.author()));
      }
    }
    Entry previous = change.previous();
    if (previous != null) {
      message.setPrevious(Records.message(previous));
    }
    return message.build();
  }
}
