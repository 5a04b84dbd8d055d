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
 * Tokenizer for one line of a transaction's text. Not thread-safe.
 *
 * <p>Words follow shell rules: blanks separate them, unless quoted or escaped. Unlike in a shell, a
 * backslash before a letter or digit must be a known escape sequence, both in double quotes and
 * outside of quotes; otherwise it is an error.
 */
final class TxnLine {
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]+");

  private final int number;
  private final String text;

  /** The index of the next character. */
  private int at;

  /** Takes a 1-based line number and the text without its line terminator. */
  TxnLine(int number, String text) {
    this.number = number;
    this.text = text;
  }

  /**
   * A word. It may be invalid UTF-8, since {@code \xHH} can be any byte.
   *
   * @param start the index of its first character
   */
  record Word(byte[] bytes, int start) {
    /** Decodes the word as UTF-8. Invalid bytes never decode to a keyword or a number. */
    String text() {
      return new String(bytes, UTF_8);
    }

    /** Returns the word quoted and shortened, for error messages. */
    String shown() {
      return '"' + RecordFormatter.shortText(bytes) + '"';
    }
  }

  private static boolean isBlank(int c) {
    return c == ' ' || c == '\t' || c == '\r';
  }

  /** Consumes and returns the characters that match {@code kind}. */
  String take(IntPredicate kind) {
    int start = at;
    while (at < text.length() && kind.test(text.charAt(at))) {
      at++;
    }
    return text.substring(start, at);
  }

  /** Skips blanks; returns the index of the next character. */
  int next() {
    take(TxnLine::isBlank);
    return at;
  }

  boolean atEnd() {
    return next() == text.length();
  }

  /** Whether the first non-blank character is {@code #}. */
  boolean isComment() {
    return text.startsWith("#", next());
  }

  /** Reads the next word; {@code what} names it in the error if it is missing. */
  Word word(String what) throws TxnSyntaxException {
    return word(what, "");
  }

  /** Reads a word that also ends at any unquoted character of {@code ends}. */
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

  /** Reads a word, and rejects one that looks like an option. */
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

  /** Reads and validates a key. */
  byte[] key() throws TxnSyntaxException {
    return key("");
  }

  /** Reads a key that also ends at any unquoted character of {@code ends}. */
  byte[] key(String ends) throws TxnSyntaxException {
    Word word = operand("KEY", ends);
    try {
      return Keys.check(word.bytes());
    } catch (QuorateException e) {
      throw error(word.start(), e.detail());
    }
  }

  /**
   * Reads a prefix, which may be empty if it is quoted. It also ends at any unquoted character of
   * {@code ends}.
   */
  byte[] prefix(String ends) throws TxnSyntaxException {
    return operand("PREFIX", ends).bytes();
  }

  /** Parses a word as a signed 64-bit integer. */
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

  /** Consumes the option if it is next; returns whether it was. */
  boolean skip(String option) {
    int end = next() + option.length();
    boolean found =
        text.startsWith(option, at) && (end == text.length() || isBlank(text.charAt(end)));
    if (found) {
      at = end;
    }
    return found;
  }

  /** Consumes a required character. */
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
