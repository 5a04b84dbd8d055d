package io.quorate.cli.bulk;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.client.MalformedJsonException;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.file.JsonErrors;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.regex.Pattern;

/**
 * Reads Quorate's own records from a JSON array, as {@code jq -s} and most programs write a list.
 * Consul's export is an array too, but its records have {@code flags}.
 */
final class RecordArray {
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*+={0,2}");

  private RecordArray() {}

  /** Receives a record as one line of JSON, without the line break. */
  interface Lines {
    void accept(byte[] line) throws IOException;
  }

  private static JsonParser open(BulkInput input) throws IOException {
    return ApiJson.MAPPER
        .createParser(Channels.newInputStream(input.file().position(0)))
        .disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)
        .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
  }

  /** Whether the input begins with an array whose first record has no flags. */
  static boolean isOne(BulkInput input) throws IOException {
    try (JsonParser json = open(input)) {
      return json.nextToken() == JsonToken.START_ARRAY
          && json.nextToken() == JsonToken.START_OBJECT
          && !json.<JsonNode>readValueAsTree().has("flags");
    } catch (JsonProcessingException | CharConversionException e) {
      // The reader of other exports reports the error.
      return false;
    }
  }

  /** Checks each record, and passes it on. Returns whether all values look like base64. */
  static boolean read(BulkInput input, Lines lines) throws IOException {
    RecordParser records = new RecordParser();
    boolean isBase64 = true;
    try (JsonParser json = open(input)) {
      JsonLocation record = json.currentLocation();
      try {
        json.nextToken();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          record = json.currentTokenLocation();
          JsonNode tree = ApiJson.MAPPER.readTree(json);
          byte[] line = ApiJson.MAPPER.writeValueAsBytes(tree);
          var unused = records.parse(line, 0, line.length);
          String value = tree.path("value").textValue();
          isBase64 &= value != null && value.length() % 4 == 0 && BASE64.matcher(value).matches();
          lines.accept(line);
        }
        if (json.nextToken() != null) {
          throw error(input, json.currentTokenLocation(), "unexpected text after the array");
        }
      } catch (MalformedJsonException e) {
        throw error(input, record, String.valueOf(e.getMessage()));
      } catch (JsonProcessingException | CharConversionException e) {
        throw error(input, json.currentLocation(), "malformed JSON: " + JsonErrors.reason(e));
      }
    }
    return isBase64;
  }

  private static CliException error(BulkInput input, JsonLocation at, String reason) {
    return new CliException(
        ExitCode.ERROR,
        "%s, line %s, column %s: %s; nothing was written"
            .formatted(input.name(), at.getLineNr(), at.getColumnNr(), reason));
  }
}
