package io.quorate.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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

  /**
   * Returns the revisions as the token with which {@link WatchRequest#after} continues the scan.
   */
  public String position() {
    return revisions.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(group -> group.getKey() + ":" + group.getValue())
        .collect(Collectors.joining(","));
  }
}
