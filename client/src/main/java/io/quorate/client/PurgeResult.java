package io.quorate.client;

import java.util.Map;

/**
 * The result of a purge.
 *
 * @param purged the number of kept versions that were deleted
 * @param revisions the oldest readable revision in each group
 */
public record PurgeResult(long purged, Map<String, Long> revisions) {
  public PurgeResult {
    revisions = Map.copyOf(revisions);
  }
}
