package io.quorate.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One page of a scan.
 *
 * @param nextPageToken null on the last page
 * @param revisions the revision of each group at which all pages of the scan are read
 * @param asOf the time that a snapshot scan or a scan of the past reached; only on its first page
 */
public record Page(
    List<KeyValue> items,
    @Nullable String nextPageToken,
    Map<String, Long> revisions,
    @Nullable Instant asOf) {
  public Page {
    items = List.copyOf(items);
    revisions = Map.copyOf(revisions);
  }

  /** Creates a page without a time. */
  public Page(List<KeyValue> items, @Nullable String nextPageToken, Map<String, Long> revisions) {
    this(items, nextPageToken, revisions, null);
  }
}
