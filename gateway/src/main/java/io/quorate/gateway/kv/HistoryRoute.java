package io.quorate.gateway.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.time.Timestamps;
import java.io.IOException;
import java.util.Set;

/** {@code GET /v1/history?key=K}: the versions and deletions of a key, newest first. */
public record HistoryRoute(DataPlane plane) {
  private static final Set<String> PARAMETERS = Set.of("key", "limit", "page_token");

  /**
   * Handles a GET or HEAD.
   *
   * @throws QuorateException if the request is invalid or not authorized
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery query = exchange.query(PARAMETERS);
    byte[] key = query.bytes("key");
    if (key == null) {
      throw QuorateException.invalid("key", "the query parameter 'key' is missing");
    }
    KeyHistory history = KeyHistory.of(plane, caller, key, plane.deadline());
    int limit =
        (int) query.number("limit", 1, ReadOperation.Versions.MAX_LIMIT, KeyHistory.DEFAULT_LIMIT);
    String token = query.text("page_token");
    KeyHistory.Token from = token == null ? KeyHistory.Token.START : KeyHistory.Token.parse(token);
    history.page(from, limit).onComplete(page -> send(exchange, page), exchange::fail);
  }

  private void send(Exchange exchange, KeyHistory.Page page) {
    int bytes = (int) page.bytes() + 128;
    if (!plane.hasRoom(exchange.tenantId(), bytes)) {
      exchange.fail(DataPlane.noRoom());
      return;
    }
    plane.object(
        exchange,
        bytes,
        (out, json) -> {
          json.writeArrayFieldStart("items");
          for (ReadResult.TimedVersion version : page.recent()) {
            item(out, json, version, false);
          }
          for (ReadResult.TimedVersion version : page.kept()) {
            item(out, json, version, true);
          }
          json.writeEndArray();
          if (page.next() != null) {
            json.writeStringField("next_page_token", page.next().text());
          }
        });
  }

  private static void item(
      JsonWriter out, JsonGenerator json, ReadResult.TimedVersion version, boolean isKept)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("type", version.isDeletion() ? "delete" : "put");
    json.writeNumberField("revision", version.entry().modRevision());
    if (version.timeMs() != 0) {
      json.writeStringField("time", Timestamps.of(version.timeMs()));
    }
    out.modified(version.entry().modified());
    if (isKept) {
      json.writeBooleanField("kept", true);
    }
    if (version.hasGapAfter()) {
      json.writeBooleanField("gap_after", true);
    }
    if (!version.isDeletion()) {
      json.writeFieldName("record");
      out.object(version.entry(), true);
    }
    json.writeEndObject();
  }
}
