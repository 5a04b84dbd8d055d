package io.quorate.cli.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.client.JsonBytes;
import io.quorate.proto.admin.ApiJson;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.Optional;

/** Compares two values of a key. Pure. */
public final class ValueDiff {
  private ValueDiff() {}

  /**
   * Returns the hunks of a unified diff, or a sentence for binary values; empty for equal values.
   *
   * @param indents whether JSON on a single line is indented first
   */
  public static String of(byte[] before, byte[] after, boolean indents) {
    if (Arrays.equals(before, after)) {
      return "";
    }
    if (!JsonBytes.isUtf8(before) || !JsonBytes.isUtf8(after)) {
      return "The binary values differ: %s and %s bytes.\n".formatted(before.length, after.length);
    }
    String old = new String(before, UTF_8);
    String next = new String(after, UTF_8);
    String ofJson =
        indents
            ? indented(old)
                .flatMap(first -> indented(next).map(second -> UnifiedDiff.of(first, second)))
                .orElse("")
            : "";
    // Indentation hides a difference in spaces or escapes.
    return ofJson.isEmpty() ? UnifiedDiff.of(old, next) : ofJson;
  }

  /** Empty unless the text is empty, or one line of JSON. Numbers keep their spelling. */
  private static Optional<String> indented(String text) {
    if (text.isEmpty()) {
      return Optional.of(text);
    }
    if (text.strip().contains("\n")) {
      return Optional.empty();
    }
    StringWriter indented = new StringWriter();
    try (JsonParser in = ApiJson.MAPPER.createParser(text);
        JsonGenerator out = ApiJson.MAPPER.createGenerator(indented).useDefaultPrettyPrinter()) {
      for (JsonToken token; (token = in.nextToken()) != null; ) {
        if (token.isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
        }
      }
    } catch (IOException notJson) {
      return Optional.empty();
    }
    return Optional.of(indented + "\n");
  }
}
