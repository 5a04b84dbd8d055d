package io.quorate.cli;

import io.quorate.proto.bytes.ControlCharacters;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * A standard stream for text, which escapes all control characters but line feeds and tabs. JSON
 * keeps its meaning, because the escapes are JSON's. Thread-safe.
 *
 * <p>A stream can't tell a command's line feed from a user's. So messages, errors, the cells of
 * tables and the texts of results lose theirs before they are joined.
 */
public final class TextOutput extends PrintStream {
  /** Halves of surrogate pairs mark colours, because no text that was decoded has one. */
  private static final Pattern MARK = Pattern.compile("[\\x{dc00}-\\x{dc03}]");

  private static final char RESET = 0xdc00;

  private final PrintStream stream;

  public enum Colour {
    RED(1),
    GREEN(2),
    YELLOW(3);

    private final char mark;

    Colour(int code) {
      mark = (char) (RESET + code);
    }

    /** Marks a text, which a {@link TextOutput} then prints in this colour. */
    public String of(String text) {
      return mark + text + RESET;
    }
  }

  TextOutput(PrintStream stream) {
    super(new EscapedBytes(stream), false, StandardCharsets.UTF_8);
    this.stream = stream;
  }

  @Override
  public void print(String text) {
    String[] parts = MARK.splitWithDelimiters(text, -1);
    for (int i = 0; i < parts.length; i++) {
      parts[i] = i % 2 == 0 ? ControlCharacters.escapeKeepingLayout(parts[i]) : ansi(parts[i]);
    }
    stream.print(String.join("", parts));
  }

  private static String ansi(String mark) {
    int code = mark.charAt(0) - RESET;
    return "\033[" + (code == 0 ? 0 : 30 + code) + "m";
  }

  /** One write keeps the lines of several threads apart. */
  @Override
  public void println(String text) {
    print(text + "\n");
  }

  /** Replaces the terminal's current line. */
  public void redraw(String line) {
    stream.print("\r\033[K" + ControlCharacters.escape(line));
    stream.flush();
  }

  @Override
  public void flush() {
    stream.flush();
  }

  @Override
  public boolean checkError() {
    return stream.checkError();
  }
}
