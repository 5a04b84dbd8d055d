package io.quorate.client;

import java.util.Map;

/**
 * The result of a purge.
 *
 * @param purged the number of kept versions that were deleted
 * @param revisions for each group, a revision from which on the purged keys can be read
 * @param compacted whether the history of all keys of the tenant has ended
 */
public record PurgeResult(long purged, Map<String, Long> revisions, boolean compacted) {
  /** The result of a purge that has compacted the tenant's history. */
  public PurgeResult(long purged, Map<String, Long> revisions) {
    this(purged, revisions, true);
  }

  public PurgeResult {
    revisions = Map.copyOf(revisions);
  }
}
