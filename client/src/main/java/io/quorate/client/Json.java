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

/** JSON as the API writes it: snake_case, and unknown members are for newer clients. */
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

  /** The object that a response holds. */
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

  /** Of a list: the {@code items} of a listing. */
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

  /** The server answered 200 with something else than the API promises. */
  static QuorateException unreadable(IOException cause) {
    return ErrorCode.INTERNAL.error(
        "invalid response from the server: " + cause.getMessage(), cause);
  }
}
