package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.proto.bytes.RecordText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of the keys that differ from an earlier state, in key order. */
public record RevertPreview(
    @Schema(value = "The time of that state; null if a position named it", format = "date-time")
        @Nullable String asOf,
    @Schema("That state's revision in each group, or a time if it comes from kept versions")
        String position,
    List<RevertedKey> items,
    @Schema("Where the next page starts; null at the end") byte @Nullable [] nextStart,
    @Schema(
            value =
                "On the first page for a position, if a version rule covers the keys: the time of their next change. As `before`, it outlasts the history window",
            format = "date-time")
        @Nullable String changedAt,
    @Schema("Why the list may lack deleted keys; the revert then needs `skip_undecided`")
        @Nullable String warning,
    @Schema(
            "With `prefixes` or `patterns`: the items by the prefix that has matched, for the first 100 prefixes")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<KeyMatch> matchedPrefixes) {
  /** An older gateway sends no matched prefixes. */
  public RevertPreview(
      @Nullable String asOf,
      String position,
      List<RevertedKey> items,
      byte @Nullable [] nextStart,
      @Nullable String changedAt,
      @Nullable String warning,
      List<KeyMatch> matchedPrefixes) {
    // A compact constructor would lose the array's annotation.
    this.asOf = asOf;
    this.position = position;
    this.items = items;
    this.nextStart = nextStart;
    this.changedAt = changedAt;
    this.warning = warning;
    this.matchedPrefixes = Lists.copyOrEmpty(matchedPrefixes);
  }

  /** Creates a page without matched prefixes. */
  public RevertPreview(
      @Nullable String asOf,
      String position,
      List<RevertedKey> items,
      byte @Nullable [] nextStart,
      @Nullable String changedAt,
      @Nullable String warning) {
    this(asOf, position, items, nextStart, changedAt, warning, List.of());
  }

  /** Creates a page without a time of change and a warning. */
  public RevertPreview(
      @Nullable String asOf,
      String position,
      List<RevertedKey> items,
      byte @Nullable [] nextStart) {
    this(asOf, position, items, nextStart, null, null);
  }

  /** What a revert or a restore in place would do to a key. */
  public record RevertedKey(
      byte[] key,
      @Schema(
              value =
                  "`skip`: the earlier version was purged, or is known only without its TTL or lease. `undecided`: the kept versions don't show its earlier state",
              values = {"undelete", "overwrite", "delete", "skip", "undecided"})
          String effect) {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
