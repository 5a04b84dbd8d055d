package io.quorate.cli.push;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules by which the readers of {@code .env} files delimit and unescape a value. Pure. */
enum EnvDialect {
  /** Quorate's own rules, which expand nothing. */
  LITERAL(verbatim("'") + "|" + escaped("\""), "'\"", "\\p{javaWhitespace}", "[ \\t]#"),
  /** Docker Compose. */
  COMPOSE(escaped("'") + "|" + escaped("\""), "'\"", "\\s", "(?<=\\S)\\s*? #"),
  /** Node's package dotenv. */
  NODE(ofNode("'") + "|" + ofNode("\"") + "|" + ofNode("`"), "'\"`", "\\s", "#"),
  /** The package python-dotenv. */
  PYTHON(escaped("'") + "|" + escaped("\""), "'\"", "\\s", "\\s#");

  /** The rest of a line that has at most a comment. */
  static final String END = "[ \\t]*+(?:#[^\\n]*+)?(?:\\n|\\z)";

  private static final Pattern ESCAPE = Pattern.compile("\\\\(0[0-3][0-7]{2}|.)");
  private static final String CONTROL_LETTERS = "abfnrtv";
  private static final String CONTROLS = "\007\b\f\n\r\t\013";

  private final Pattern syntax;
  private final Pattern padding;
  private final Pattern comment;

  EnvDialect(String quoted, String quotes, String space, String comment) {
    this.syntax =
        Pattern.compile(
            "(?sU)[ \\t]*+(?<quoted>%s)%s|(?![%s&&[^\\n]]*+[%s“„‘])(?<plain>[^\\n]*+)\\n?"
                .formatted(quoted, END, space, quotes));
    this.padding = Pattern.compile("(?U)^%1$s++|(?<!%1$s)%1$s++\\z".formatted(space));
    this.comment = Pattern.compile("(?sU)" + comment + ".*");
  }

  private static String verbatim(String quote) {
    return "Q[^Q]*+Q".replace("Q", quote);
  }

  private static String escaped(String quote) {
    return "Q(?:[^Q\\\\]++|\\\\.)*+Q".replace("Q", quote);
  }

  /** A quote after a backslash closes the value only if no later one does. */
  private static String ofNode(String quote) {
    return "Q(?:[^Q\\\\]++|\\\\Q?)*+Q|".replace("Q", quote) + verbatim(quote);
  }

  /** Matches all that follows a setting's equals sign, as the group "quoted" or "plain". */
  Pattern syntax() {
    return syntax;
  }

  /** Returns the value of a match of the {@link #syntax}. */
  String value(Matcher found, EnvReferences references, SourceLine line) {
    String quoted = found.group("quoted");
    String text =
        quoted == null
            ? padding.matcher(comment.matcher(found.group("plain")).replaceFirst("")).replaceAll("")
            : unquoted(quoted);
    return switch (this) {
      case LITERAL, NODE -> text;
      case PYTHON -> references.expandAsPython(text, line);
      case COMPOSE ->
          quoted != null && quoted.startsWith("'") ? text : references.expandAsCompose(text, line);
    };
  }

  private String unquoted(String quoted) {
    String text = quoted.substring(1, quoted.length() - 1);
    boolean isDouble = quoted.startsWith("\"");
    return switch (this) {
      case LITERAL -> isDouble ? unescaped(text, "nrt\"\\$") : text;
      case COMPOSE -> unescaped(text, isDouble ? CONTROL_LETTERS + "\"\\$0" : "'");
      case NODE -> isDouble ? text.replace("\\n", "\n").replace("\\r", "\r") : text;
      case PYTHON -> unescaped(text, isDouble ? CONTROL_LETTERS + "\"\\'" : "\\'");
    };
  }

  /** Replaces the escapes that begin with one of the known characters. */
  private String unescaped(String text, String known) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape ->
            known.indexOf(escape.group(1).charAt(0)) < 0
                ? "$0"
                : Matcher.quoteReplacement(meaning(escape.group(1))));
  }

  private String meaning(String escape) {
    int control = CONTROL_LETTERS.indexOf(escape);
    if (control >= 0) {
      return CONTROLS.substring(control, control + 1);
    }
    if (escape.startsWith("0")) {
      return escape.length() == 1 ? "\\" : Character.toString(Integer.parseInt(escape, 8));
    }
    // The expansion that follows makes one dollar sign of two.
    return this == COMPOSE && escape.equals("$") ? "$$" : escape;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
