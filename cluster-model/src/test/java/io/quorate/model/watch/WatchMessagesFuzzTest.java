package io.quorate.model.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.v1.WatchRequest;
import java.util.Arrays;

/**
 * Messages that open a watch over gRPC, with fields as odd as they come: refused with a code, or
 * exactly the keys that were asked for.
 */
class WatchMessagesFuzzTest {

  @FuzzTest
  void whatIsWatchedIsWhatWasAskedFor(byte[] message) {
    WatchRequest request;
    try {
      request = WatchRequest.parseFrom(message);
    } catch (InvalidProtocolBufferException notAMessage) {
      // The gRPC layer refuses it.
      return;
    }
    WatchedKeys range;
    try {
      range = WatchMessages.keys(2, request);
    } catch (QuorateException refused) {
      assertThat(refused.code().httpStatus()).isBetween(400, 499);
      return;
    }
    ChangeFilter filter = range.filter();
    assertThat(filter.puts()).isNotEqualTo(request.getWithoutPuts());
    assertThat(filter.deletes()).isNotEqualTo(request.getWithoutDeletes());
    // Keys near the bounds, where an end is one off.
    byte[] longer = Arrays.copyOf(range.start(), range.start().length + 1);
    byte[] prefix = request.getPrefix().toByteArray();
    for (byte[] key : new byte[][] {range.start(), range.end(), prefix, longer, {}, {-1}}) {
      assertThat(contains(range, key)).isEqualTo(isAskedFor(request, key));
    }
  }

  private static boolean contains(WatchedKeys range, byte[] key) {
    return Arrays.compareUnsigned(range.start(), key) <= 0
        && (range.end().length == 0 || Arrays.compareUnsigned(key, range.end()) < 0);
  }

  /** The same by the words of the interface's description. */
  private static boolean isAskedFor(WatchRequest request, byte[] key) {
    byte[] one = request.getKey().toByteArray();
    byte[] prefix = request.getPrefix().toByteArray();
    if (one.length > 0) {
      return Arrays.equals(one, key);
    }
    if (prefix.length > 0) {
      return key.length >= prefix.length
          && Arrays.equals(Arrays.copyOf(key, prefix.length), prefix);
    }
    byte[] end = request.getEnd().toByteArray();
    return Arrays.compareUnsigned(request.getStart().toByteArray(), key) <= 0
        && (end.length == 0 || Arrays.compareUnsigned(key, end) < 0);
  }
}
