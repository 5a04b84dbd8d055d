package io.quorate.proto.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.google.protobuf.ByteString;
import io.quorate.proto.bytes.Utf8;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * JSON mapping of the API's records. Names are snake_case, and unknown members are ignored. Bytes
 * are a string if they are valid UTF-8, otherwise {@code {"base64": …}}.
 */
public final class ApiJson {
  private static final String BASE64 = "base64";

  public static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .addModule(
              new SimpleModule()
                  .addSerializer(byte[].class, new BytesWriter())
                  .addDeserializer(byte[].class, new BytesReader()))
          .build();

  private ApiJson() {}

  /** Encodes a value that is known to be serializable, such as a record of the API. */
  public static ByteString encode(Object value) {
    try {
      return ByteString.copyFrom(MAPPER.writeValueAsBytes(value));
    } catch (IOException e) {
      throw new IllegalStateException("can't write JSON of " + value.getClass(), e);
    }
  }

  /** Decodes what {@link #encode} returned. */
  public static <T> T decode(ByteString json, Class<T> type) {
    try {
      return MAPPER.readValue(json.newInput(), type);
    } catch (IOException e) {
      throw new IllegalStateException("received malformed JSON of " + type, e);
    }
  }

  /** Whether a JSON value is in one of the two encodings of bytes. */
  public static boolean isBytes(JsonNode json) {
    return json.isTextual() || (json.size() == 1 && json.path(BASE64).isTextual());
  }

  private static final class BytesWriter extends StdSerializer<byte[]> {
    BytesWriter() {
      super(byte[].class);
    }

    @Override
    public void serialize(byte[] bytes, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      if (Utf8.isValid(bytes)) {
        json.writeString(new String(bytes, StandardCharsets.UTF_8));
      } else {
        json.writeStartObject();
        json.writeStringField(BASE64, Base64.getEncoder().encodeToString(bytes));
        json.writeEndObject();
      }
    }
  }

  private static final class BytesReader extends StdDeserializer<byte[]> {
    BytesReader() {
      super(byte[].class);
    }

    @Override
    public byte[] deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      JsonNode json = parser.readValueAsTree();
      if (json.isBinary()) {
        return json.binaryValue();
      }
      try {
        return json.isTextual()
            ? Utf8.encode(json.textValue())
            : Base64.getDecoder().decode(json.path(BASE64).asText());
      } catch (IOException | IllegalArgumentException e) {
        throw ErrorCode.INVALID_ARGUMENT.error("malformed text or base64: " + e.getMessage(), e);
      }
    }
  }
}
