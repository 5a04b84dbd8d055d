package io.quorate.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;

/** The API's JSON: names are snake_case, and unknown fields are ignored for compatibility. */
final class Json {
  static final ObjectMapper MAPPER = ApiJson.MAPPER;

  private Json() {}

  static BodyPublisher body(Object value) {
    try {
      return BodyPublishers.ofByteArray(MAPPER.writeValueAsBytes(value));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("can't serialize as JSON: " + value.getClass(), e);
    }
  }

  /** Parses a response body that must be a JSON object. */
  static JsonNode object(byte[] body) {
    try {
      JsonNode json = MAPPER.readTree(body);
      if (json.isObject()) {
        return json;
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
    throw unreadable(new MalformedJsonException("it is not an object"));
  }

  static <T> T read(byte[] body, Class<T> type) {
    return type.cast(read(body, MAPPER.constructType(type)));
  }

  /** Decodes a response body; a collection type is read from its {@code items}. */
  static Object read(byte[] body, JavaType type) {
    try {
      JsonNode json = MAPPER.readTree(body);
      Object value =
          MAPPER.treeToValue(type.isCollectionLikeType() ? json.path("items") : json, type);
      if (value != null) {
        return value;
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
    throw unreadable(new MalformedJsonException("null in the place of an object"));
  }

  /** The error for a successful response whose body does not match the API. */
  static QuorateException unreadable(IOException cause) {
    return ErrorCode.INTERNAL.error(
        "invalid response from the server: " + cause.getMessage(), cause);
  }
}
