package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.bytes.PercentDecoder;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Modification;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes the time and the author of a change. The result is null if a response has no time. */
final class Modifications {
  private Modifications() {}

  static @Nullable Modification of(JsonNode json) {
    if (!json.has("modified_at")) {
      return null;
    }
    JsonNode by = json.path("modified_by");
    // The author of an expiry has none of these members.
    return new Modification(
        timeMs(json.path("modified_at").asText()),
        by.isObject()
            ? new Author(
                by.path("user").asText(), by.path("api_key").asText(), by.path("job").asLong())
            : null);
  }

  static @Nullable Modification of(HttpHeaders headers) {
    return headers
        .firstValue("Quorate-Modified-At")
        .map(at -> new Modification(timeMs(at), authorIn(headers)))
        .orElse(null);
  }

  static @Nullable Modification of(io.quorate.v1.KeyValue kv) {
    io.quorate.v1.Author by = kv.getModifiedBy();
    return kv.getModifiedAtMs() == 0
        ? null
        : new Modification(
            kv.getModifiedAtMs(),
            kv.hasModifiedBy() ? new Author(by.getUser(), by.getApiKey(), by.getJob()) : null);
  }

  private static @Nullable Author authorIn(HttpHeaders headers) {
    return headers
        .firstValue("Quorate-Modified-By")
        .map(user ->
            new Author(
                new String(PercentDecoder.decode(user, 0, user.length()), StandardCharsets.UTF_8),
                headers.firstValue("Quorate-Modified-By-Api-Key").orElse(""),
                SingleKey.number(headers.firstValue("Quorate-Modified-By-Job").orElse("0"))))
        .orElse(null);
  }

  private static long timeMs(String text) {
    try {
      return KvResponses.time(text).toEpochMilli();
    } catch (ArithmeticException e) {
      throw Json.unreadable(new MalformedJsonException("invalid time: " + e.getMessage()));
    }
  }

  static Optional<Instant> time(@Nullable Modification modified) {
    return Optional.ofNullable(modified).map(known -> Instant.ofEpochMilli(known.timeMs()));
  }

  static Optional<Author> author(@Nullable Modification modified) {
    return Optional.ofNullable(modified).map(Modification::author);
  }
}
