package io.quorate.proto.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Says why JSON could not be parsed. Jackson's own messages name its classes and features. */
public final class JsonErrors {
  /** The start of Jackson's message, and the text that replaces the message. */
  private record Rule(Pattern message, String text) {
    Rule(String message, String text) {
      this(Pattern.compile("(?s)" + message + ".*"), text);
    }
  }

  private static final List<Rule> RULES =
      List.of(
          new Rule("Unexpected end-of-input", "the JSON ends too early"),
          new Rule("Duplicate field '(.{0,64}?)'", "the member \"$1\" appears twice"),
          new Rule(
              "Illegal unquoted character",
              "a string has a tab, a line break or another control character; escape it"),
          new Rule(
              "Unrecognized character escape",
              "a string has an unknown escape; write a backslash twice"),
          new Rule(
              "(?:Unrecognized|Non-standard) token '(.{0,64}?)'",
              "$1 is not a JSON value; put text in double quotes"),
          new Rule("Invalid numeric value", "a number is malformed"),
          new Rule("Numeric value", "a number is too large"),
          new Rule("Unexpected character \\('/'", "JSON has no comments"),
          new Rule("Unexpected character \\('''", "JSON needs double quotes"),
          new Rule("Unexpected (?:character \\(|close marker )'([!-~])'", "unexpected $1"),
          new Rule("Invalid UTF-", TextFile.NOT_UTF_8));

  private JsonErrors() {}

  /** The reason, without the position. */
  public static String reason(IOException failure) {
    if (failure instanceof StreamConstraintsException) {
      return "a value is too long or too deeply nested";
    }
    if (!(failure instanceof JsonProcessingException json)) {
      return TextFile.NOT_UTF_8;
    }
    for (Rule rule : RULES) {
      Matcher message = rule.message().matcher(String.valueOf(json.getOriginalMessage()));
      if (message.matches()) {
        return message.replaceFirst(rule.text());
      }
    }
    return "unexpected text";
  }
}
