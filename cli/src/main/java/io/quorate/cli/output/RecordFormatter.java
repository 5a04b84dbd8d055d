package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.Counted;
import io.quorate.client.JsonBytes;
import io.quorate.client.KeyValue;
import io.quorate.client.TransactionResult;
import io.quorate.client.TransactionResult.Deleted;
import io.quorate.client.TransactionResult.Got;
import io.quorate.client.TransactionResult.Step;
import io.quorate.client.TransactionResult.Wrote;
import io.quorate.client.WriteResult;
import io.quorate.client.admin.GrantInfo;
import io.quorate.proto.bytes.ControlCharacters;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import io.quorate.proto.op.RangeDigest;
import io.quorate.proto.time.Timestamps;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Formats records, keys and values as text and as JSON. */
public final class RecordFormatter {
  private static final int TABLE_VALUE_LENGTH = 60;

  /** A space between other characters is visible. */
  private static final Pattern INVISIBLE = Pattern.compile("\\A | \\z|[\\p{Cf}\\p{Z}&&[^ ]]");

  private RecordFormatter() {}

  /** Returns a record in the JSON format of the API's scan pages. */
  public static JsonNode json(KeyValue record) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.set("key", JsonOutput.bytes(record.key()));
    byte[] value = record.value();
    if (value != null) {
      json.set("value", JsonOutput.bytes(value));
    }
    json.put("mod_revision", record.modRevision())
        .put("create_revision", record.createRevision())
        .put("version", record.version());
    return withModification(withEnd(json, record.end()), record.modified());
  }

  /** Adds a key's remaining TTL and its lease, if it has them. */
  public static ObjectNode withEnd(ObjectNode json, Entry.End end) {
    if (end.hasTtl()) {
      json.put("expires_in_ms", end.expiresInMs());
    }
    if (end.leaseId() != 0) {
      json.put("lease", Long.toString(end.leaseId()));
    }
    return json;
  }

  /** Adds the time and the author of a change in the API's format, as far as they are known. */
  public static ObjectNode withModification(ObjectNode json, @Nullable Modification modified) {
    if (modified == null) {
      return json;
    }
    json.put("modified_at", Timestamps.of(modified.timeMs()));
    Author author = modified.author();
    if (author == null) {
      return json;
    }
    ObjectNode by = json.putObject("modified_by");
    if (author.isExpiry()) {
      by.put("expiry", true);
    } else {
      by.put("user", author.user());
    }
    if (!author.apiKeyId().isEmpty()) {
      by.put("api_key", author.apiKeyId());
    }
    if (author.jobId() != 0) {
      by.put("job", Long.toString(author.jobId()));
    }
    return json;
  }

  /**
   * Formats a user's id, with the display name if there is one, such as {@code corp:1234 [ada]}.
   */
  public static String user(String id, @Nullable String displayName) {
    return displayName == null ? id : id + " [" + displayName + "]";
  }

  /** Formats an author, such as {@code ada (job 12)}; a dash if it is not known. */
  public static String author(@Nullable Author author) {
    if (author == null) {
      return "-";
    }
    if (author.isExpiry()) {
      return "(expiry)";
    }
    return text(author.user().getBytes(StandardCharsets.UTF_8))
        + (author.apiKeyId().isEmpty() ? "" : " (API key " + author.apiKeyId() + ")")
        + (author.jobId() == 0 ? "" : " (job " + author.jobId() + ")");
  }

  /** Formats what is known of a change as a phrase, with a space before it. */
  public static String modification(@Nullable Instant time, @Nullable Author author) {
    return (time == null ? "" : " at " + time) + (author == null ? "" : " by " + author(author));
  }

  /** Returns the result of one transaction operation in the API's JSON format. */
  public static JsonNode json(Step step) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    return switch (step) {
      case Got got ->
          got.item().map(RecordFormatter::json).orElseGet(JsonNodeFactory.instance::nullNode);
      case Deleted deleted -> json.put("deleted", deleted.count());
      case Counted counted -> written(json.put("value", counted.count()), counted.write());
      case TransactionResult.Rows rows -> {
        json.putArray("items").addAll(rows.items().stream().map(RecordFormatter::json).toList());
        json.put("count", rows.count()).put("more", rows.more());
        rows.digest().ifPresent(digest -> json.put("digest", RangeDigest.text(digest)));
        yield json;
      }
      default -> written(json, ((Wrote) step).write());
    };
  }

  private static ObjectNode written(ObjectNode json, WriteResult write) {
    return json.put("mod_revision", write.modRevision())
        .put("create_revision", write.createRevision())
        .put("version", write.version());
  }

  /** Formats a key on one line, with invisible characters escaped; as base64 if not UTF-8. */
  public static String text(byte[] key) {
    return ControlCharacters.escape(line(key), INVISIBLE);
  }

  private static String line(byte[] bytes) {
    if (!JsonBytes.isUtf8(bytes)) {
      return "base64:" + Base64.getEncoder().encodeToString(bytes);
    }
    return ControlCharacters.escape(new String(bytes, StandardCharsets.UTF_8));
  }

  public static String shortText(byte[] bytes) {
    String text = line(bytes);
    int length = text.codePointCount(0, text.length());
    return length <= TABLE_VALUE_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TABLE_VALUE_LENGTH - 1)) + "…";
  }

  /** Names the keys with a prefix, as {@code prefix users/} or {@code all keys}. */
  public static String prefix(byte[] prefix) {
    return prefix.length == 0 ? "all keys" : "prefix " + text(prefix);
  }

  /** Formats what a role allows, such as {@code read prefix users/}. */
  public static String grant(GrantInfo grant) {
    String verbs = grant.read() && grant.write() ? "read, write" : grant.read() ? "read" : "write";
    if (grant.isPrefix()) {
      return verbs + " " + prefix(grant.start());
    }
    String end = grant.end().length == 0 ? "the end" : "before " + text(grant.end());
    return verbs + " from " + text(grant.start()) + " to " + end;
  }
}
