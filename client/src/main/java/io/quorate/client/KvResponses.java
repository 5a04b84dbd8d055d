package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.ClientOperation.Kind;
import io.quorate.client.TransactionResult.Deleted;
import io.quorate.client.TransactionResult.Got;
import io.quorate.client.TransactionResult.Step;
import io.quorate.client.TransactionResult.Wrote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decodes the gateway's responses about keys and leases. Unknown fields are ignored, and missing
 * numbers of a record are 0. A field of the wrong type makes the response invalid: {@link
 * Json#unreadable}. Stateless.
 */
final class KvResponses {
  private KvResponses() {}

  static Page page(byte[] body) {
    JsonNode json = Json.object(body);
    return new Page(
        list(json, "items", KvResponses::keyValue),
        json.path("next_page_token").textValue(),
        revisions(json),
        json.has("as_of") ? time(json.path("as_of").asText()) : null);
  }

  static Instant time(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException e) {
      throw unreadable("invalid time: " + e.getMessage());
    }
  }

  static List<BatchResult> batch(byte[] body, int expected) {
    List<BatchResult> results = list(Json.object(body), "results", KvResponses::batchResult);
    if (results.size() != expected) {
      throw unreadable(results.size() + " results for " + expected + " operations");
    }
    return results;
  }

  private static BatchResult batchResult(JsonNode json) {
    int status = (int) number(json, "status");
    return new BatchResult(
        status,
        status / 100 == 2 ? null : ErrorCodes.of(json.path("code").textValue(), status),
        json.path("detail").textValue(),
        numberOrZero(json, json.has("revision") ? "revision" : "mod_revision"),
        numberOrZero(json, "create_revision"),
        numberOrZero(json, "version"),
        numberOrZero(json, "current_revision"),
        json.has("key") ? keyValue(json) : null,
        json.has("key") ? 0 : numberOrZero(json, "value"));
  }

  static KeyValue keyValue(JsonNode json) {
    long expiresInMs = json.has("expires_in_ms") ? number(json, "expires_in_ms") : -1;
    return new KeyValue(
        bytes(json.path("key")),
        json.has("value") ? bytes(json.get("value")) : null,
        numberOrZero(json, "mod_revision"),
        numberOrZero(json, "create_revision"),
        numberOrZero(json, "version"),
        new Entry.End(
            Math.max(-1, expiresInMs),
            json.hasNonNull("lease") ? Math.max(0, leaseId(json.get("lease"))) : 0),
        Modifications.of(json));
  }

  /** Decodes the member that has a revision for each group. */
  static Map<String, Long> revisions(JsonNode json) {
    JsonNode groups = json.path("revisions");
    Map<String, Long> revisions = new HashMap<>();
    groups.fieldNames().forEachRemaining(group -> revisions.put(group, number(groups, group)));
    return revisions;
  }

  /** A gateway that keeps no versions sends no count. */
  static PurgeResult purge(byte[] body) {
    JsonNode json = Json.object(body);
    return new PurgeResult(
        numberOrZero(json, "purged"), revisions(json), json.path("compacted").asBoolean(true));
  }

  /** Decodes a transaction's result, and checks that it matches the transaction's operations. */
  static TransactionResult transaction(byte[] body, Transaction transaction) {
    JsonNode json = Json.object(body);
    JsonNode succeeded = json.path("succeeded");
    if (!succeeded.isBoolean()) {
      // A response without it must not pass for a failed comparison.
      throw unreadable("no \"succeeded\"");
    }
    List<Kind> kinds = transaction.operations(succeeded.booleanValue());
    JsonNode results = json.path("results");
    if (results.size() != kinds.size()) {
      throw unreadable(results.size() + " results for operations " + kinds);
    }
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < kinds.size(); i++) {
      steps.add(step(kinds.get(i), results.path(i).path(kinds.get(i).apiName())));
    }
    return new TransactionResult(
        succeeded.booleanValue(),
        number(json, "revision"),
        steps,
        numberOrZero(json, "transaction_id"));
  }

  private static Step step(Kind kind, JsonNode result) {
    return switch (kind) {
      case GET -> new Got(result.isNull() ? Optional.empty() : Optional.of(keyValue(result)));
      case PUT, APPEND, EXPIRE, PERSIST -> new Wrote(written(result));
      case DELETE, DELETE_RANGE -> new Deleted(number(result, "deleted"));
      case RANGE ->
          new TransactionResult.Rows(
              list(result, "items", KvResponses::keyValue),
              number(result, "count"),
              result.path("more").asBoolean());
      case INCREMENT -> new Counted(number(result, "value"), written(result));
    };
  }

  private static WriteResult written(JsonNode json) {
    long version = number(json, "version");
    return new WriteResult(
        version == 1, number(json, "mod_revision"), number(json, "create_revision"), version);
  }

  static LeaseInfo lease(JsonNode json) {
    return new LeaseInfo(
        leaseId(json.path("id")),
        number(json, "ttl_ms"),
        number(json, "remaining_ms"),
        list(json, "keys", KvResponses::bytes),
        json.path("more_keys").asBoolean());
  }

  /** Lease ids are sent as strings, since not every JSON parser supports 63-bit integers. */
  static long leaseId(JsonNode id) {
    return SingleKey.number(id.asText());
  }

  /** Decodes a {@code change} event of a watch. */
  static WatchEvent change(EventReader.Event event) {
    JsonNode json = Json.object(event.data());
    return new WatchEvent(
        json.path("group").asText(),
        numberOrZero(json, "revision"),
        list(json, "changes", KvResponses::change),
        event.id(),
        numberOrZero(json, "transaction_id"),
        (int) numberOrZero(json, "parts"));
  }

  private static WatchEvent.Change change(JsonNode json) {
    KeyValue record = keyValue(json);
    boolean isPut = "put".equals(json.path("type").textValue());
    return new WatchEvent.Change(
        record.key(),
        isPut ? record : null,
        json.has("previous") ? keyValue(json.get("previous")) : null,
        record.modified());
  }

  /** Decodes the error with which the server ended a watch. */
  static QuorateException end(EventReader.Event event) {
    JsonNode json = Json.object(event.data());
    ErrorCode code = ErrorCodes.of(json.path("code").textValue(), 500);
    return code.error(json.path("detail").asText("the server ended the watch"));
  }

  /** Decodes a list field; empty if the field is missing. */
  static <T> List<T> list(JsonNode json, String name, Function<JsonNode, T> reader) {
    JsonNode list = json.path(name);
    if (!list.isArray() && !list.isMissingNode()) {
      throw unreadable("\"" + name + "\" is not a list");
    }
    List<T> elements = new ArrayList<>(list.size());
    list.forEach(element -> elements.add(reader.apply(element)));
    return elements;
  }

  static byte[] bytes(JsonNode json) {
    try {
      return JsonBytes.read(json);
    } catch (MalformedJsonException e) {
      throw Json.unreadable(e);
    }
  }

  static long number(JsonNode json, String name) {
    JsonNode number = json.path(name);
    if (!number.isIntegralNumber() || !number.canConvertToLong()) {
      throw unreadable("\"" + name + "\" is not a number of 64 bits");
    }
    return number.longValue();
  }

  private static long numberOrZero(JsonNode json, String name) {
    return json.has(name) ? number(json, name) : 0;
  }

  private static QuorateException unreadable(String reason) {
    return Json.unreadable(new MalformedJsonException(reason));
  }
}
