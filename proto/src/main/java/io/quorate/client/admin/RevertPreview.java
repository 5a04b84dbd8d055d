package io.quorate.client.admin;

import io.quorate.proto.bytes.RecordText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of the keys that differ from an earlier state, in key order. */
public record RevertPreview(
    @Schema(value = "The time of that state; null if a position named it", format = "date-time")
        @Nullable String asOf,
    @Schema("That state's revision in each group") String position,
    List<RevertedKey> items,
    @Schema("Where the next page starts; null at the end") byte @Nullable [] nextStart) {
  /** What a revert or a restore in place would do to a key. */
  public record RevertedKey(
      byte[] key,
      @Schema(
              value =
                  "`skip`: the key has a lease, or its earlier version had a lease or, in a revert, a TTL",
              values = {"undelete", "overwrite", "delete", "skip"})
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
