package io.quorate.proto.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.v1.KeyChange;
import io.quorate.v1.WatchRequest;
import java.util.Arrays;

/** Converts watch requests and changes from and to the messages of watch.proto. */
public final class WatchMessages {
  private WatchMessages() {}

  /**
   * The key range to watch.
   *
   * @throws QuorateException if the range is invalid, or both a resume token and a start revision
   *     are set
   */
  public static KeyRange range(WatchRequest request) {
    byte[] key = request.getKey().toByteArray();
    boolean hasRange = !request.getStart().isEmpty() || !request.getEnd().isEmpty();
    int ways = (key.length > 0 ? 1 : 0) + (request.getPrefix().isEmpty() ? 0 : 1);
    if (ways + (hasRange ? 1 : 0) > 1) {
      throw QuorateException.invalid("give one of: key, prefix, or start and end");
    }
    if (!request.getResumeToken().isEmpty() && request.getStartRevision() != 0) {
      throw QuorateException.invalid("set resume_token or start_revision, not both");
    }
    if (key.length > 0) {
      return new KeyRange(Keys.check(key), Arrays.copyOf(key, key.length + 1));
    }
    if (!request.getPrefix().isEmpty()) {
      return KeyRange.ofPrefix(Keys.checkBound(request.getPrefix().toByteArray()));
    }
    return new KeyRange(
        Keys.checkBound(request.getStart().toByteArray()),
        Keys.checkBound(request.getEnd().toByteArray()));
  }

  public static ChangeFilter filter(WatchRequest request) {
    return new ChangeFilter(
        !request.getWithoutPuts(), !request.getWithoutDeletes(), request.getPreviousValues());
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
    Entry previous = change.previous();
    if (previous != null) {
      message.setPrevious(Records.message(previous));
    }
    return message.build();
  }
}
