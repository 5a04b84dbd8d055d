package io.quorate.cli.output;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import io.quorate.proto.admin.ApiJson;

/** Converts results to JSON with the API's field names. Fields that the API omits are null. */
public final class JsonOutput {
  private static final ObjectMapper MAPPER =
      ApiJson.MAPPER
          .copy()
          .setAnnotationIntrospector(
              new JacksonAnnotationIntrospector() {
                @Override
                public JsonInclude.Value findPropertyInclusion(Annotated member) {
                  return JsonInclude.Value.empty();
                }
              });

  private JsonOutput() {}

  public static JsonNode tree(Object value) {
    return value instanceof JsonNode node ? node : MAPPER.valueToTree(value);
  }

  /** Encodes bytes as the API does: a string if they are UTF-8, else a base64 object. */
  public static JsonNode bytes(byte[] bytes) {
    return MAPPER.valueToTree(bytes);
  }
}
