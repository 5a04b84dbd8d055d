package io.quorate.cli.push;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.quorate.proto.file.JsonErrors;
import java.io.IOException;

/** Parses JSON, and keeps the spelling of its numbers. Pure. */
final class JsonSource {
  private static final JsonFactory STRICT = new JsonFactory();
  private static final JsonFactory WITH_COMMENTS =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .build();

  private JsonSource() {}

  static SourceNode parse(String file, String text) throws IOException {
    return document(STRICT, file, text);
  }

  /** Also accepts a comma after the last member or item. */
  static SourceNode parseWithComments(String file, String text) throws IOException {
    return document(WITH_COMMENTS, file, text);
  }

  private static SourceNode document(JsonFactory factory, String file, String text)
      throws IOException {
    try (JsonParser json = factory.createParser(text)) {
      try {
        if (json.nextToken() == null) {
          throw new SourceLine(file, 1).error("invalid JSON: the file is empty");
        }
        SourceNode root = read(file, json);
        if (json.nextToken() != null) {
          throw line(file, json).error("invalid JSON: unexpected text after the value");
        }
        return root;
      } catch (JsonProcessingException e) {
        throw new SourceLine(file, json.currentLocation().getLineNr())
            .error("invalid JSON: " + JsonErrors.reason(e));
      }
    }
  }

  private static SourceNode read(String file, JsonParser json) throws IOException {
    SourceLine line = line(file, json);
    return switch (json.currentToken()) {
      case START_OBJECT -> {
        SourceNode object = SourceNode.object(line);
        for (String name; (name = json.nextFieldName()) != null; ) {
          json.nextToken();
          object.put(name, read(file, json));
        }
        yield object;
      }
      case START_ARRAY -> {
        SourceNode list = SourceNode.list(line);
        while (json.nextToken() != JsonToken.END_ARRAY) {
          list.add(read(file, json));
        }
        yield list;
      }
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> SourceNode.number(line, json.getText());
      case VALUE_TRUE, VALUE_FALSE ->
          SourceNode.scalar(line, BooleanNode.valueOf(json.getBooleanValue()), json.getText());
      case VALUE_NULL -> SourceNode.scalar(line, NullNode.getInstance(), json.getText());
      default -> SourceNode.string(line, json.getText());
    };
  }

  private static SourceLine line(String file, JsonParser json) {
    return new SourceLine(file, json.currentTokenLocation().getLineNr());
  }
}
