package io.quorate.gateway.scan;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.model.watch.Positions;
import io.quorate.proto.op.Entry;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one request has read of a scan.
 *
 * @param rows with folders, each folder's first row stands for it
 * @param matched the number of keys that a search has found, even if it returns none
 * @param scanned the number of keys that a search has read
 */
record ScanPage(List<Entry> rows, long matched, long scanned, @Nullable String nextToken) {

  static ScanPage of(Scanner scanner, Scanner.Chunk chunk) {
    List<Entry> rows = chunk.rows();
    return new ScanPage(
        rows,
        rows.size(),
        rows.size(),
        chunk.more() && !rows.isEmpty() ? scanner.pageToken() : null);
  }

  Buffer json(
      Scanner scanner, Listing listing, @Nullable PageDetails details, @Nullable String warning) {
    Instant asOf = scanner.asOf().orElse(null);
    return JsonWriter.write(
        256 + JsonWriter.estimateBytes(rows),
        (out, json) -> {
          json.writeStartObject();
          writeRows(out, json, listing, details, scanner.keysOnly());
          if (listing.counts()) {
            json.writeNumberField("count", matched);
          }
          if (listing.isSearch()) {
            json.writeNumberField("scanned", scanned);
          }
          if (nextToken != null) {
            json.writeStringField("next_page_token", nextToken);
          }
          if (asOf != null) {
            json.writeStringField("as_of", asOf.toString());
          }
          if (warning != null) {
            json.writeStringField("warning", warning);
          }
          json.writeStringField("position", Positions.of(scanner.revisions()).text());
          json.writeObjectFieldStart("revisions");
          for (Map.Entry<String, Long> revision : scanner.revisions().entrySet()) {
            json.writeNumberField(revision.getKey(), revision.getValue());
          }
          json.writeEndObject();
          json.writeEndObject();
        });
  }

  private void writeRows(
      JsonWriter out,
      JsonGenerator json,
      Listing listing,
      @Nullable PageDetails details,
      boolean keysOnly)
      throws IOException {
    List<byte[]> folders = new ArrayList<>();
    json.writeArrayFieldStart("items");
    for (Entry row : rows) {
      byte[] folder = listing.folders().of(row.key());
      if (folder == null) {
        json.writeStartObject();
        out.record(row, !keysOnly);
        if (details != null) {
          details.writeKey(out, json, row.key());
        }
        json.writeEndObject();
      } else {
        folders.add(folder);
      }
    }
    json.writeEndArray();
    if (listing.hasFolders()) {
      json.writeArrayFieldStart("folders");
      for (byte[] folder : folders) {
        json.writeStartObject();
        out.bytes("prefix", folder);
        if (details != null) {
          details.writeFolder(json, folder);
        }
        json.writeEndObject();
      }
      json.writeEndArray();
    }
  }
}
