package io.quorate.model.lease;

import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A lease's state, merged over all its groups.
 *
 * @param state with the least time that remains in any group
 * @param keys sorted, if they were requested
 * @param moreKeys whether there are more than these
 */
public record MergedLease(LeaseState state, List<byte[]> keys, boolean moreKeys) {
  /** Merges the results of one or more groups; throws the error of the first that has no lease. */
  public static MergedLease of(Stream<ReadResult> results, int maxKeys) {
    List<ReadResult.LeaseFound> parts =
        results.map(result -> Refusals.expect(ReadResult.LeaseFound.class, result)).toList();
    LeaseState least = parts.get(0).lease();
    List<byte[]> keys = new ArrayList<>();
    boolean more = false;
    for (ReadResult.LeaseFound part : parts) {
      least = part.lease().remainingMs() < least.remainingMs() ? part.lease() : least;
      part.keys().forEach(key -> keys.add(key.key()));
      more |= part.more();
    }
    keys.sort(Arrays::compareUnsigned);
    int count = Math.min(maxKeys, keys.size());
    return new MergedLease(least, keys.subList(0, count), more || keys.size() > count);
  }
}
