package io.quorate.gateway.grpc;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Reads a message in protobuf's JSON mapping. Protobuf's own parser accepts malformed JSON, and a
 * short number such as 1e100000000 keeps it busy for minutes. Pure.
 */
public enum JsonMessages {
  /** Skips unknown members, as etcd does. */
  LENIENT,
  /** Rejects unknown members and a second member of a oneof, and accepts booleans in quotes. */
  STRICT;

  private static final JsonFactory FACTORY = new JsonFactory();
  private static final int MAX_NUMBER_CHARS = 32;

  /**
   * Reads one object.
   *
   * @throws IOException if it is not a message of the prototype's type
   */
  public Message read(ByteString object, Message prototype) throws IOException {
    try (JsonParser json = FACTORY.createParser(object.newInput())) {
      json.nextToken();
      return message(json, prototype.newBuilderForType());
    }
  }

  private Message message(JsonParser json, Message.Builder message) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw new JsonParseException(json, "an object is expected");
    }
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      FieldDescriptor field = field(message, name);
      if (this == STRICT && field == null) {
        throw new JsonParseException(json, "unknown member");
      } else if (json.nextToken() == JsonToken.VALUE_NULL || field == null) {
        json.skipChildren();
      } else if (this == STRICT
          && field.getContainingOneof() != null
          && message.hasOneof(field.getContainingOneof())) {
        throw invalid(json, field);
      } else if (!field.isRepeated()) {
        message.setField(field, value(json, message, field));
      } else if (json.currentToken() != JsonToken.START_ARRAY) {
        throw invalid(json, field);
      } else {
        while (json.nextToken() != JsonToken.END_ARRAY) {
          message.addRepeatedField(field, value(json, message, field));
        }
      }
    }
    return message.build();
  }

  private static @Nullable FieldDescriptor field(Message.Builder message, String name) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  private Object value(JsonParser json, Message.Builder message, FieldDescriptor field)
      throws IOException {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      return message(json, message.newBuilderForField(field));
    } else if (!json.currentToken().isScalarValue()
        || json.currentToken() == JsonToken.VALUE_NULL) {
      throw invalid(json, field);
    }
    String text = json.getText();
    try {
      return switch (field.getJavaType()) {
        case BYTE_STRING ->
            ByteString.copyFrom(
                Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
        case LONG ->
            field.getType() == FieldDescriptor.Type.UINT64
                ? Long.parseUnsignedLong(text)
                : number(text).longValueExact();
        case INT ->
            field.getType() == FieldDescriptor.Type.UINT32
                ? Integer.parseUnsignedInt(text)
                : number(text).intValueExact();
        case BOOLEAN ->
            (this == STRICT && text.matches("true|false"))
                ? Boolean.parseBoolean(text)
                : json.getBooleanValue();
        case ENUM ->
            field.getEnumType().getValues().stream()
                .filter(known ->
                    known.getName().equals(text)
                        || Integer.toString(known.getNumber()).equals(text))
                .findFirst()
                .orElseThrow(() -> invalid(json, field));
        default -> text;
      };
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw invalid(json, field);
    }
  }

  private static BigDecimal number(String text) {
    if (text.length() > MAX_NUMBER_CHARS) {
      throw new NumberFormatException("too long");
    }
    return new BigDecimal(text);
  }

  private static JsonParseException invalid(JsonParser json, FieldDescriptor field) {
    return new JsonParseException(json, "invalid value for " + field.getName());
  }
}
