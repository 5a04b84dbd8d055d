package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.op.Author;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the changes of a prefix, newest first.
 *
 * @param completeSince before this time, only current and kept versions are certain to be listed
 * @param isPartial whether the server ended its search early, so that changes can be missing
 */
public record RecentChanges(List<Item> items, Instant completeSince, boolean isPartial) {
  /**
   * What one author changed in one millisecond, such as the keys of a transaction.
   *
   * @param time a revert with this time as {@code before} undoes the change, and all later ones
   * @param author null if it is not known
   * @param continues whether the next page can have more of its keys
   */
  public record Item(
      Instant time, @Nullable Author author, List<ChangedKey> keys, boolean continues) {}

  /**
   * A write of a key, or its deletion.
   *
   * @param version 1 for a creation, 0 for a deletion
   */
  public record ChangedKey(byte[] key, long revision, long version) {
    public boolean isDeletion() {
      return version == 0;
    }

    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  static RecentChanges of(JsonNode page) {
    return new RecentChanges(
        KvResponses.list(page, "items", RecentChanges::item),
        KvResponses.time(page.path("complete_since").asText()),
        page.path("partial").asBoolean());
  }

  private static Item item(JsonNode json) {
    return new Item(
        KvResponses.time(json.path("modified_at").asText()),
        Modifications.author(Modifications.of(json)).orElse(null),
        KvResponses.list(
            json,
            "keys",
            key ->
                new ChangedKey(
                    KvResponses.bytes(key.path("key")),
                    KvResponses.number(key, "revision"),
                    KvResponses.number(key, "version"))),
        json.path("continues").asBoolean());
  }
}
