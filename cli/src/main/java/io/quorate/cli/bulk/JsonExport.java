package io.quorate.cli.bulk;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.quorate.cli.CliException;
import io.quorate.client.JsonBytes;
import io.quorate.client.MalformedJsonException;
import io.quorate.proto.file.JsonErrors;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@code etcdctl get -w json} and {@code consul kv export}, one record at a
 * time. A file can hold several exports, one after the other. Consul's is an array of records with
 * plain-text keys; etcd's is an object with the records in {@code kvs}. Not thread-safe.
 */
final class JsonExport {
  /** Tools that keep numbers as floating point write {@code 0.0}. */
  private static final Pattern ZERO = Pattern.compile("0(\\.0*)?");

  private final JsonParser json;
  private final String name;
  private final boolean allowEmptyValues;
  private final boolean requireFlags;
  private final ForeignRecord.Sink sink;

  /** Whether a record of the current etcd export has a value. */
  private boolean hasValues;

  /** The partition and namespace of Consul's records; null before the first one. */
  private @Nullable String scope;

  private JsonExport(
      JsonParser json,
      String name,
      boolean allowEmptyValues,
      boolean requireFlags,
      ForeignRecord.Sink sink) {
    this.json = json;
    this.name = name;
    this.allowEmptyValues = allowEmptyValues;
    this.requireFlags = requireFlags;
    this.sink = sink;
  }

  /** Passes all records to the sink. They are a complete export only if this method returns. */
  static void read(
      BulkInput input, boolean allowEmptyValues, boolean requireFlags, ForeignRecord.Sink sink)
      throws IOException {
    try (JsonParser json = input.json()) {
      new JsonExport(json, input.name(), allowEmptyValues, requireFlags, sink).exports();
    }
  }

  private void exports() throws IOException {
    try {
      if (json.nextToken() == null) {
        throw error("is empty; export the keys again");
      }
      do {
        switch (json.currentToken()) {
          case START_ARRAY -> records(true);
          case START_OBJECT -> etcd();
          default -> throw unknown("expected an array or an object");
        }
      } while (json.nextToken() != null);
    } catch (JsonEOFException e) {
      throw error(
          "is truncated: it ends at " + position() + ", within an export; export the keys again");
    } catch (MalformedJsonException e) {
      throw unknown(String.valueOf(e.getMessage()));
    } catch (JsonProcessingException | CharConversionException e) {
      throw unknown("it is malformed or truncated: " + JsonErrors.reason(e));
    }
  }

  private void etcd() throws IOException {
    long records = 0;
    long count = -1;
    boolean isEtcd = false;
    boolean hasMore = false;
    hasValues = false;
    for (String member; (member = json.nextFieldName()) != null; ) {
      JsonToken value = json.nextToken();
      switch (member) {
        case "kvs" -> {
          if (value != JsonToken.START_ARRAY) {
            throw unknown("\"kvs\" is not an array");
          }
          records = records(false);
          isEtcd = true;
        }
        // For an empty range, etcd writes only the header.
        case "header" -> {
          json.skipChildren();
          isEtcd = true;
        }
        case "count" -> count = number(member);
        case "more" -> hasMore = value != JsonToken.VALUE_FALSE;
        default -> throw unknown("unknown member \"" + member + "\"");
      }
    }
    if (!isEtcd) {
      throw unknown("an object has neither \"header\" nor \"kvs\"");
    }
    if (hasMore || (count >= 0 && count != records)) {
      throw error(
          "is incomplete: it has %s keys, but etcd reports %s; export without --limit, --count-only and revision filters"
              .formatted(records, count >= 0 && count != records ? count : "more"));
    }
    if (records > 0 && !hasValues && !allowEmptyValues) {
      throw error(
          "has keys but no values; export without --keys-only, or pass --allow-empty-values if all values are empty");
    }
  }

  private long records(boolean isConsul) throws IOException {
    long count = 0;
    for (; json.nextToken() != JsonToken.END_ARRAY; count++) {
      if (json.currentToken() != JsonToken.START_OBJECT) {
        throw unknown("a record is not an object");
      }
      sink.accept(record(isConsul));
    }
    return count;
  }

  private ForeignRecord record(boolean isConsul) throws IOException {
    byte @Nullable [] key = null;
    byte @Nullable [] value = null;
    long leaseId = 0;
    @Nullable String flags = null;
    String partition = "";
    String namespace = "";
    for (String member; (member = json.nextFieldName()) != null; ) {
      if (json.nextToken().isStructStart()) {
        throw unknown("\"" + member + "\" is not a single value");
      }
      // Consul's HTTP API capitalizes the names of its export.
      switch (member.toLowerCase(Locale.ROOT)) {
        case "key" -> key = isConsul ? JsonBytes.read(json) : base64(member);
        case "value" -> value = base64(member);
        case "lease" -> leaseId = number(member);
        case "flags" -> flags = json.getValueAsString("0");
        case "partition" -> partition = json.getText();
        case "namespace" -> namespace = json.getText();
        default -> {}
      }
    }
    if (key == null || key.length == 0) {
      throw unknown("a record has no \"key\"");
    }
    if (isConsul) {
      // etcd omits an empty value, but Consul does not.
      if (value == null) {
        throw unknown("a record has no \"value\"");
      }
      if (flags == null && requireFlags) {
        throw unknown(
            "a record has no \"flags\", as Consul's have; write \"key\" and \"value\" in lower case in all records, or use `quorate kv convert` if all values are base64");
      }
      requireOneScope(partition + "/" + namespace);
    }
    hasValues |= value != null && value.length > 0;
    return new ForeignRecord(
        key,
        value == null ? new byte[0] : value,
        leaseId,
        flags != null && !ZERO.matcher(flags).matches());
  }

  /** Equal keys of different namespaces would overwrite each other. */
  private void requireOneScope(String ofRecord) {
    if (scope != null && !scope.equals(ofRecord)) {
      throw error(
          "has keys of several Consul namespaces or partitions; export each one separately");
    }
    scope = ofRecord;
  }

  private byte[] base64(String member) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return new byte[0];
    }
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      throw unknown("\"" + member + "\" is not a string");
    }
    try {
      // Go's decoder ignores line breaks, which the base64 command inserts into long values.
      return Base64.getDecoder().decode(json.getText().replace("\n", "").replace("\r", ""));
    } catch (IllegalArgumentException e) {
      throw unknown("\"" + member + "\" is not base64");
    }
  }

  /** Reads a 64-bit integer, which etcd's HTTP gateway writes as a string. */
  private long number(String member) throws IOException {
    try {
      return Long.parseLong(json.getText());
    } catch (NumberFormatException e) {
      throw unknown("\"" + member + "\" is not an integer");
    }
  }

  private String position() {
    JsonLocation at = json.currentLocation();
    return "line " + at.getLineNr() + ", column " + at.getColumnNr();
  }

  private CliException unknown(String why) {
    return error(
        "is not an etcd snapshot, etcd JSON or Consul export: at " + position() + ", " + why);
  }

  private CliException error(String predicate) {
    return CliException.error(name + " " + predicate);
  }
}
