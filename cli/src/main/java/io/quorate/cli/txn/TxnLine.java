package io.quorate.cli.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.ByteSink;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Keys;
import java.util.HexFormat;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * One line of a transaction's text, read from left to right. For one thread.
 *
 * <p>Words are read as a shell would: blanks end them, quotes and backslashes keep what would. But
 * a backslash before a letter means something or is rejected, in double quotes and outside of
 * quotes alike: what a shell would drop in silence is a mistake here.
 */
final class TxnLine {
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]+");

  private final int number;
  private final String text;

  /** The index of the next character. */
  private int at;

  /** A line, without its end, by its number from 1. */
  TxnLine(int number, String text) {
    this.number = number;
    this.text = text;
  }

  /**
   * A word. It need be no UTF-8, since {@code \xHH} can be any byte.
   *
   * @param start the index of its first character
   */
  record Word(byte[] bytes, int start) {
    /** As a name or a number, which no other bytes can pass for. */
    String text() {
      return new String(bytes, UTF_8);
    }

    /** For messages. */
    String shown() {
      return '"' + RecordFormatter.shortText(bytes) + '"';
    }
  }

  private static boolean isBlank(int c) {
    return c == ' ' || c == '\t' || c == '\r';
  }

  /** Moves over characters of one kind; returns them. */
  String take(IntPredicate kind) {
    int start = at;
    while (at < text.length() && kind.test(text.charAt(at))) {
      at++;
    }
    return text.substring(start, at);
  }

  /** Skips blanks; returns the index of what comes next. */
  int next() {
    take(TxnLine::isBlank);
    return at;
  }

  boolean atEnd() {
    return next() == text.length();
  }

  /** Whether the line is there for people only. */
  boolean isComment() {
    return text.startsWith("#", next());
  }

  /** The word that comes next; {@code what} names it when there is none. */
  Word word(String what) throws TxnSyntaxException {
    return word(what, "");
  }

  /** Outside of quotes, the characters of {@code ends} end the word as blanks do. */
  private Word word(String what, String ends) throws TxnSyntaxException {
    int start = next();
    ByteSink bytes = new ByteSink(16);
    while (at < text.length() && !isBlank(text.charAt(at)) && ends.indexOf(text.charAt(at)) < 0) {
      switch (text.charAt(at)) {
        case '"', '\'' -> quoted(bytes);
        case '\\' -> escape(bytes);
        default -> literal(bytes);
      }
    }
    if (at == start) {
      throw error(start, "expected " + what);
    }
    return new Word(bytes.toByteArray(), start);
  }

  private void quoted(ByteSink bytes) throws TxnSyntaxException {
    int open = at++;
    char quote = text.charAt(open);
    while (at < text.length() && text.charAt(at) != quote) {
      if (quote == '"' && text.charAt(at) == '\\') {
        escape(bytes);
      } else {
        literal(bytes);
      }
    }
    if (at == text.length()) {
      throw error(open, "this quote is never closed");
    }
    at++;
  }

  private void escape(ByteSink bytes) throws TxnSyntaxException {
    int backslash = at++;
    if (at == text.length()) {
      throw error(backslash, "nothing follows this backslash");
    }
    if (!Character.isLetterOrDigit(text.codePointAt(at))) {
      literal(bytes);
      return;
    }
    switch (text.charAt(at++)) {
      case 'n' -> bytes.write('\n');
      case 'r' -> bytes.write('\r');
      case 't' -> bytes.write('\t');
      case 'x' -> {
        String digits = text.substring(at, Math.min(at + 2, text.length()));
        if (digits.length() < 2 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
          throw error(backslash, "\\x wants two hexadecimal digits");
        }
        bytes.write(HexFormat.fromHexDigits(digits));
        at += 2;
      }
      default ->
          throw error(backslash, "unknown escape sequence; supported are \\n, \\r, \\t and \\xHH");
    }
  }

  private void literal(ByteSink bytes) {
    String character = Character.toString(text.codePointAt(at));
    bytes.write(character.getBytes(UTF_8));
    at += character.length();
  }

  /** A word that is no option. */
  Word operand(String what) throws TxnSyntaxException {
    return operand(what, "");
  }

  private Word operand(String what, String ends) throws TxnSyntaxException {
    Word word = word(what, ends);
    String typed = text.substring(word.start(), at);
    if (typed.startsWith("--") && typed.equals(word.text())) {
      throw error(
          word.start(), "unknown option " + word.shown() + "; quote a word that begins with --");
    }
    return word;
  }

  /** A word that is a key. */
  byte[] key() throws TxnSyntaxException {
    return key("");
  }

  /** The same; outside of quotes, the characters of {@code ends} end it as blanks do. */
  byte[] key(String ends) throws TxnSyntaxException {
    Word word = operand("KEY", ends);
    try {
      return Keys.check(word.bytes());
    } catch (QuorateException e) {
      throw error(word.start(), e.detail());
    }
  }

  /** What a word says as a whole number of 64 bits. */
  long number(Word word) throws TxnSyntaxException {
    try {
      if (NUMBER.matcher(word.text()).matches()) {
        return Long.parseLong(word.text());
      }
    } catch (NumberFormatException e) {
      throw error(word.start(), "number exceeds 64 bits: " + word.shown());
    }
    throw error(word.start(), "expected a whole number, not " + word.shown());
  }

  /** Moves over an option, if it is what comes next. */
  boolean skip(String option) {
    int end = next() + option.length();
    boolean found =
        text.startsWith(option, at) && (end == text.length() || isBlank(text.charAt(end)));
    if (found) {
      at = end;
    }
    return found;
  }

  /** Moves over a character that must come next. */
  void expect(char wanted) throws TxnSyntaxException {
    if (atEnd() || text.charAt(at) != wanted) {
      throw error(at, "expected " + wanted);
    }
    at++;
  }

  void expectEnd() throws TxnSyntaxException {
    if (!atEnd()) {
      throw error(at, "nothing more is expected on this line; words with spaces need quotes");
    }
  }

  TxnSyntaxException error(int index, String message) {
    return new TxnSyntaxException(number, text.codePointCount(0, index) + 1, message);
  }
}
