package io.quorate.cli.bulk;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.client.MalformedJsonException;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.file.JsonErrors;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

  /** Whether the input begins with an array whose first record has a key and no flags. */
  static boolean isOne(BulkInput input) throws IOException {
    try (JsonParser json = input.json()) {
      boolean hasKey = false;
      if (json.nextToken() == JsonToken.START_ARRAY && json.nextToken() == JsonToken.START_OBJECT) {
        for (String member; (member = json.nextFieldName()) != null; json.skipChildren()) {
          if (member.equals("flags")) {
            return false;
          }
          hasKey |= member.equals("key");
          json.nextToken();
        }
      }
      return hasKey;
    } catch (JsonProcessingException | CharConversionException e) {
      // The reader of other exports reports the error.
      return false;
    }
  }

  /** Checks each record, and passes it on. Returns whether all values look like base64. */
  static boolean read(BulkInput input, Lines lines) throws IOException {
    RecordParser records = new RecordParser();
    boolean isBase64 = true;
    try (JsonParser json = input.json()) {
      JsonLocation record = json.currentLocation();
      try {
        json.nextToken();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          record = json.currentTokenLocation();
          byte[] line = line(json);
          byte[] value = records.parse(line, 0, line.length).value();
          isBase64 =
              isBase64
                  && value.length % 4 == 0
                  && BASE64.matcher(new String(value, StandardCharsets.ISO_8859_1)).matches();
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

  /** Copies the current element, token by token. */
  private static byte[] line(JsonParser json) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (JsonGenerator out = ApiJson.MAPPER.createGenerator(line)) {
      int depth = 0;
      do {
        JsonToken token = depth == 0 ? json.currentToken() : json.nextToken();
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        out.copyCurrentEventExact(json);
        if (line.size() > LineReader.MAX_LINE_BYTES) {
          throw new MalformedJsonException("the element is longer than any record can be");
        }
      } while (depth > 0);
    }
    return line.toByteArray();
  }

  private static CliException error(BulkInput input, JsonLocation at, String reason) {
    return new CliException(
        ExitCode.ERROR,
        "%s, line %s, column %s: %s; nothing was written"
            .formatted(input.name(), at.getLineNr(), at.getColumnNr(), reason));
  }
}
