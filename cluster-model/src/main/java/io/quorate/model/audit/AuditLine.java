package io.quorate.model.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditPosition;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.proto.bytes.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * JSON encoding of an audit log line. The stored bytes are exported unchanged, and their SHA-256 is
 * the next line's {@code previous}. Verification never re-encodes a line, so an export of any age
 * can be checked with {@code sha256sum}, or by programs that don't know all its members. Pure.
 */
public final class AuditLine {
  private static final JsonFactory JSON = new JsonFactory();
  private static final ObjectReader READER =
      new ObjectMapper().reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  private static final int USUAL_BYTES = 400;

  private AuditLine() {}

  /** Encodes a record, without the trailing newline. */
  public static byte[] write(AuditRecord record) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(USUAL_BYTES);
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      json.writeStartObject();
      json.writeNumberField("sequence", record.getSequence());
      json.writeStringField("previous", hex(record.getPrevious()));
      json.writeStringField("time", Instant.ofEpochMilli(record.getTimeMs()).toString());
      json.writeObjectFieldStart("actor");
      Actor actor = record.getActor();
      unlessEmpty(json, "tenant", actor.getTenant());
      unlessEmpty(json, "subject", actor.getSubject());
      unlessEmpty(json, "display_name", actor.getDisplayName());
      unlessEmpty(json, "address", actor.getAddress());
      unlessEmpty(json, "request_id", actor.getRequestId());
      json.writeEndObject();
      json.writeStringField("action", record.getAction());
      unlessEmpty(json, "target", record.getTarget());
      unlessEmpty(json, "tenant", record.getTenant());
      json.writeStringField("result", record.getResult());
      if (record.getDetailsCount() > 0) {
        json.writeObjectFieldStart("details");
        for (Map.Entry<String, List<String>> detail : details(record).entrySet()) {
          json.writeFieldName(detail.getKey());
          if (detail.getValue().size() == 1) {
            json.writeString(detail.getValue().get(0));
          } else {
            String[] values = detail.getValue().toArray(String[]::new);
            json.writeArray(values, 0, values.length);
          }
        }
        json.writeEndObject();
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory failed", e);
    }
    return bytes.toByteArray();
  }

  /** Groups the values by name, since JSON names are unique: a repeated name gets a list. */
  private static Map<String, List<String>> details(AuditRecord record) {
    Map<String, List<String>> details = new LinkedHashMap<>();
    for (AuditRecord.Detail detail : record.getDetailsList()) {
      details.computeIfAbsent(detail.getName(), first -> new ArrayList<>()).add(detail.getValue());
    }
    return details;
  }

  private static void unlessEmpty(JsonGenerator json, String name, String value)
      throws IOException {
    if (!value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }

  /**
   * Parses a line. Members added by a newer version are ignored.
   *
   * @throws IllegalArgumentException if it is not a valid audit log line
   */
  public static AuditRecord read(byte[] line) {
    try {
      JsonNode json = READER.readTree(line);
      if (!json.isObject() || json.path("sequence").asLong() < 1) {
        throw new IllegalArgumentException("it has no sequence number");
      }
      JsonNode actor = json.path("actor");
      AuditRecord.Builder record =
          AuditRecord.newBuilder()
              .setSequence(json.path("sequence").asLong())
              .setPrevious(bytes(json.path("previous").asText()))
              .setTimeMs(
                  Instant.parse(json.path("time").asText("1970-01-01T00:00:00Z")).toEpochMilli())
              .setActor(
                  Actor.newBuilder()
                      .setTenant(actor.path("tenant").asText())
                      .setSubject(actor.path("subject").asText())
                      .setDisplayName(actor.path("display_name").asText())
                      .setAddress(actor.path("address").asText())
                      .setRequestId(actor.path("request_id").asText()))
              .setAction(json.path("action").asText())
              .setTarget(json.path("target").asText())
              .setTenant(json.path("tenant").asText())
              .setResult(json.path("result").asText());
      for (Map.Entry<String, JsonNode> detail : json.path("details").properties()) {
        JsonNode values = detail.getValue();
        for (JsonNode value : values.isArray() ? values : List.of(values)) {
          record.addDetailsBuilder().setName(detail.getKey()).setValue(value.asText());
        }
      }
      return record.build();
    } catch (IOException | DateTimeException e) {
      throw new IllegalArgumentException("it can't be read: " + e.getMessage(), e);
    }
  }

  /** A position in the log: a line's sequence number and digest. */
  public static AuditPosition position(long sequence, ByteString digest) {
    return AuditPosition.newBuilder().setSequence(sequence).setDigest(digest).build();
  }

  public static ByteString digest(byte[] line) {
    return ByteString.copyFrom(Sha256.of(line));
  }

  public static String hex(ByteString digest) {
    return HexFormat.of().formatHex(digest.toByteArray());
  }

  /**
   * Parses a digest in hex.
   *
   * @throws IllegalArgumentException if it is not valid hex
   */
  public static ByteString bytes(String hex) {
    return ByteString.copyFrom(HexFormat.of().parseHex(hex));
  }
}
