package io.quorate.cli.bulk;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.cli.CliException;
import io.quorate.client.MalformedJsonException;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.file.JsonErrors;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Reads records as people and programs write them: as an array, one after the other with any
 * indentation, or as a map of keys to values. Consul's export is an array too, but its records have
 * {@code flags}.
 */
final class JsonRecords {
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]*+={0,2}");

  private JsonRecords() {}

  /** Receives a record as one line of JSON, without the line break. */
  interface Lines {
    void accept(byte[] line) throws IOException;
  }

  /** Whether the input begins with an array whose first record has a key and no flags. */
  static boolean isArray(BulkInput input) throws IOException {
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
  static boolean read(BulkInput input, boolean isMap, boolean jsonValues, Lines lines)
      throws IOException {
    RecordParser records = new RecordParser();
    boolean isBase64 = true;
    try (JsonParser json = input.json()) {
      JsonLocation record = json.currentLocation();
      JsonToken first = null;
      try {
        first = json.nextToken();
        if (isMap && first != JsonToken.START_OBJECT) {
          throw new MalformedJsonException("--map expects one object of keys and values");
        }
        boolean isEnclosed = isMap || first == JsonToken.START_ARRAY;
        for (JsonToken next = isEnclosed ? json.nextToken() : first;
            next != null && !next.isStructEnd();
            next = json.nextToken()) {
          record = json.currentTokenLocation();
          byte[] line = line(json, isMap, jsonValues);
          byte[] value = records.parse(line, 0, line.length).value();
          isBase64 =
              isBase64
                  && value.length % 4 == 0
                  && BASE64.matcher(new String(value, StandardCharsets.ISO_8859_1)).matches();
          lines.accept(line);
        }
        if (json.nextToken() != null) {
          throw error(
              input,
              json.currentTokenLocation(),
              "unexpected text after the " + (isMap ? "map" : "array"));
        }
      } catch (MalformedJsonException e) {
        throw error(input, record, String.valueOf(e.getMessage()));
      } catch (JsonProcessingException | CharConversionException e) {
        throw error(
            input,
            json.currentLocation(),
            first == null ? InputFormat.NOT_A_RECORD : "malformed JSON: " + JsonErrors.reason(e));
      }
    }
    return isBase64;
  }

  /** Converts the current record, or the current entry of a map. */
  private static byte[] line(JsonParser json, boolean isMap, boolean jsonValues)
      throws IOException {
    if (!isMap && !(jsonValues && json.isExpectedStartObjectToken())) {
      return copy(json);
    }
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (JsonGenerator out = ApiJson.MAPPER.createGenerator(line)) {
      out.writeStartObject();
      if (isMap) {
        out.writeStringField("key", json.currentName());
        copyMember("value", json, out, jsonValues);
      } else {
        for (String name; (name = json.nextFieldName()) != null; requireSmall(line)) {
          copyMember(name, json, out, name.equals("value"));
        }
      }
      out.writeEndObject();
    }
    return line.toByteArray();
  }

  private static void copyMember(String name, JsonParser json, JsonGenerator out, boolean asText)
      throws IOException {
    json.nextToken();
    String value = new String(copy(json), StandardCharsets.UTF_8);
    out.writeFieldName(name);
    if (asText && !ApiJson.isBytes(ApiJson.MAPPER.readTree(value))) {
      out.writeString(value);
    } else {
      out.writeRawValue(value);
    }
  }

  private static void requireSmall(ByteArrayOutputStream line) throws MalformedJsonException {
    if (line.size() > LineReader.MAX_LINE_BYTES) {
      throw new MalformedJsonException("the element is longer than any record can be");
    }
  }

  /** Copies the current element, token by token. Numbers keep their spelling. */
  private static byte[] copy(JsonParser json) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (JsonGenerator out = ApiJson.MAPPER.createGenerator(line)) {
      int depth = 0;
      do {
        JsonToken token = depth == 0 ? json.currentToken() : json.nextToken();
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (token.isNumeric()) {
          out.writeNumber(json.getText());
        } else {
          out.copyCurrentEvent(json);
        }
        requireSmall(line);
      } while (depth > 0);
    }
    return line.toByteArray();
  }

  private static CliException error(BulkInput input, JsonLocation at, String reason) {
    return CliException.error(
        "%s, line %s, column %s: %s; nothing was written"
            .formatted(input.name(), at.getLineNr(), at.getColumnNr(), reason));
  }
}
