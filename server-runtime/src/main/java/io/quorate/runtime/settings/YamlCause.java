package io.quorate.runtime.settings;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * The cause of a YAML syntax error. A parser reports where it gave up, which is often a later line
 * than that of the mistake. Pure.
 *
 * @param line from 0
 */
public record YamlCause(int line, String reason) {
  /** A mistake that shows in one line. The reason can refer to the pattern's groups. */
  private record Rule(Pattern line, String reason) {
    Rule(String line, String reason) {
      this(Pattern.compile(line), reason);
    }
  }

  private static final List<Rule> RULES =
      List.of(
          new Rule("^\\s*(?:```|~~~)", "remove the code fence of Markdown"),
          new Rule("^\\s*/[/*]", "begin a comment with #"),
          new Rule("^(?:<{7}|={7}|>{7})", "resolve the merge conflict"),
          new Rule(
              "^[^#\"']*[\u00a0\u2007\u202f]", "replace the no-break space by an ordinary space"),
          new Rule(
              "^[^#\"']*[\u200b\u2060\ufeff]",
              "remove an invisible character, such as a zero-width space or a byte-order mark"),
          new Rule(
              "^[^#]*[:,-] +([{\\[])[^{}\\[\\]]*[}\\]][^\\s,\\]}]",
              "quote a value that begins with $1"),
          new Rule(
              "^[^#\"']*[:-] +(?:(\")[^\"]*|(')[^']*)$",
              "the quote $1$2 is not closed in this line"));

  private static final Pattern RESERVED = Pattern.compile("found character '([@%`])");

  /** The mistake in one line, if it has one that makes YAML invalid or gives it another shape. */
  public static Optional<YamlCause> in(List<String> lines, int line) {
    for (Rule rule : line < lines.size() ? RULES : List.<Rule>of()) {
      Matcher found = rule.line().matcher(lines.get(line));
      if (found.find()) {
        return Optional.of(
            new YamlCause(line, rule.line().matcher(found.group()).replaceFirst(rule.reason())));
      }
    }
    return Optional.empty();
  }

  public static YamlCause of(MarkedYAMLException error, List<String> lines) {
    int line = error.getProblemMark().getLine();
    int start = error.getContextMark() == null ? line : error.getContextMark().getLine();
    // The token at which the parser gave up may have begun in an earlier line.
    for (int earlier = 0; earlier <= line; earlier++) {
      Optional<YamlCause> cause = in(lines, earlier);
      if (cause.isPresent()) {
        return cause.get();
      }
    }
    String problem = error.getProblem();
    String context = String.valueOf(error.getContext());
    Matcher reserved = RESERVED.matcher(problem);
    if (problem.contains("(TAB)")) {
      return new YamlCause(line, "indent with spaces, not with tabs");
    } else if (reserved.find()) {
      return new YamlCause(line, "quote a value that begins with " + reserved.group(1));
    } else if (context.contains("alias") || problem.contains("undefined alias")) {
      return new YamlCause(
          line,
          "no anchor has this name; quote a value that begins with *, such as \"*/5 * * * *\"");
    } else if (problem.contains("escape")) {
      return new YamlCause(line, "unknown escape; write a backslash twice, or use single quotes");
    } else if (context.contains("quoted scalar")) {
      return new YamlCause(start, "a quote is not closed");
    } else if (context.contains("flow mapping") || context.contains("flow sequence")) {
      return new YamlCause(
          start,
          "a %s is not closed, a comma is missing%s, or a value with brackets needs quotes"
              .formatted(
                  context.contains("mapping") ? "{" : "[",
                  start == line || line >= lines.size() ? "" : " up to line " + (line + 1)));
    } else if (context.contains("simple key")) {
      return new YamlCause(start, "a key needs a colon and a space before its value");
    } else if (problem.contains("mapping values are not allowed")) {
      return secondColon(lines, line);
    } else if (problem.contains("expected <block end>")) {
      return new YamlCause(
          line,
          problem.contains("<scalar>")
              ? "unexpected text after a value; put the whole value in quotes"
              : "the indentation does not match the lines above");
    }
    return new YamlCause(line, problem);
  }

  /** A colon follows a value that began in this line or in the one before. */
  private static YamlCause secondColon(List<String> lines, int line) {
    if (line < lines.size() && lines.get(line).matches("[^#]*: [^#]*:(\\s.*)?")) {
      return new YamlCause(line, "quote a value that contains a colon and a space");
    }
    int before = line - 1;
    while (before > 0 && lines.get(before).matches("\\s*(#.*)?")) {
      before--;
    }
    return before >= 0 && !lines.get(before).matches(".*:(\\s.*)?")
        ? new YamlCause(before, "a key needs a colon and a space before its value")
        : new YamlCause(line, "the indentation does not match the lines above");
  }
}
