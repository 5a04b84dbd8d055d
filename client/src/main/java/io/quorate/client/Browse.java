package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.Modification;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists folders, searches the names of keys, counts keys, and reads their history. The calls block,
 * and the streams fetch a page at a time while they are consumed. Thread-safe.
 */
public final class Browse {
  private final Transport transport;

  Browse(Transport transport) {
    this.transport = transport;
  }

  /** A key, or the common prefix of a folder's keys. */
  public record Name(byte[] bytes, boolean isFolder) {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /**
   * A write of a key, or its deletion.
   *
   * @param time null if it is no longer known
   * @param record null for a deletion
   * @param author null if it is not known
   * @param isKept whether it is older than the history window, and a rule has kept it. No read at a
   *     revision returns it. In a restored tenant, it has a revision of the source tenant.
   * @param hasGapAfter whether changes between this one and the next newer one were not kept
   */
  public record HistoryEntry(
      long revision,
      @Nullable Instant time,
      @Nullable KeyValue record,
      @Nullable Author author,
      boolean isKept,
      boolean hasGapAfter) {}

  /** The keys and folders directly below a prefix, in order. A folder ends with the delimiter. */
  public Stream<Name> list(byte[] prefix, byte[] delimiter) {
    return items(scan(prefix, "delimiter", delimiter), Browse::names);
  }

  /** The keys that contain a text after the prefix. The case of ASCII letters is ignored. */
  public Stream<Name> search(byte[] prefix, byte[] text) {
    return items(scan(prefix, "contains", text), Browse::names);
  }

  /** The number of keys that {@link #search} would return. An empty text matches all keys. */
  public long count(byte[] prefix, byte[] text) {
    return pages(scan(prefix, "contains", text) + "&count=true")
        .mapToLong(page -> KvResponses.number(page, "count"))
        .sum();
  }

  /**
   * The versions and deletions of a key, newest first: those of the history window, and then those
   * that a rule has kept.
   */
  public Stream<HistoryEntry> history(byte[] key) {
    return items(
        "/v1/history?key=" + PercentEncoding.query(key),
        page -> KvResponses.list(page, "items", Browse::historyEntry));
  }

  /** The pages of the changes of all keys with a prefix, newest first. */
  public Stream<RecentChanges> changes(byte[] prefix) {
    return changes(prefix, false, null, ChangeQuery.MAX_LIMIT);
  }

  /**
   * As {@link #changes(byte[])}, with filters.
   *
   * @param since an age such as {@code 5m}, or an RFC 3339 time; null for no limit
   * @param pageKeys the most keys of a page, up to 1,000
   */
  public Stream<RecentChanges> changes(
      byte[] prefix, boolean onlyDeletions, @Nullable String since, int pageKeys) {
    return pages(
            "/v1/changes?prefix="
                + PercentEncoding.query(prefix)
                + "&deleted="
                + onlyDeletions
                + "&limit="
                + pageKeys
                + (since == null ? "" : "&since=" + PercentEncoding.query(since)))
        .map(RecentChanges::of);
  }

  private static String scan(byte[] prefix, String parameter, byte[] value) {
    StringBuilder target =
        new StringBuilder("/v1/kv?keys_only=true&limit=" + ScanRequest.DEFAULT_PAGE_SIZE);
    PercentEncoding.parameter(target, "prefix", prefix);
    PercentEncoding.parameter(target, parameter, value);
    return target.toString();
  }

  private <T> Stream<T> items(String target, Function<JsonNode, List<T>> decoder) {
    return pages(target).map(decoder).flatMap(List::stream);
  }

  private Stream<JsonNode> pages(String target) {
    return Stream.iterate(
        page(target),
        page -> !page.isMissingNode(),
        last -> {
          JsonNode token = last.path("next_page_token");
          return token.isMissingNode()
              ? token
              : page(target + "&page_token=" + PercentEncoding.query(token.asText()));
        });
  }

  private JsonNode page(String target) {
    return transport.await(HttpCall.get(target), ResponseDecoder.ofBody(Json::object));
  }

  private static List<Name> names(JsonNode page) {
    List<Name> names = new ArrayList<>();
    names.addAll(
        KvResponses.list(
            page, "items", item -> new Name(KvResponses.bytes(item.path("key")), false)));
    names.addAll(
        KvResponses.list(
            page, "folders", item -> new Name(KvResponses.bytes(item.path("prefix")), true)));
    names.sort(Comparator.comparing(Name::bytes, Arrays::compareUnsigned));
    return names;
  }

  private static HistoryEntry historyEntry(JsonNode json) {
    Modification modified = Modifications.of(json);
    return new HistoryEntry(
        KvResponses.number(json, "revision"),
        Modifications.time(modified)
            .orElse(json.has("time") ? KvResponses.time(json.path("time").asText()) : null),
        json.has("record") ? KvResponses.keyValue(json.path("record")) : null,
        Modifications.author(modified).orElse(null),
        json.path("kept").asBoolean(),
        json.path("gap_after").asBoolean());
  }
}
