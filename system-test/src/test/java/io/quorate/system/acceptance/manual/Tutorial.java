package io.quorate.system.acceptance.manual;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The program that the pieces of code in a Javadoc comment make together. Pure.
 *
 * @param imports its import declarations
 * @param statements all other lines
 * @param prints what it should print, line by line: what comments say after "prints"
 */
record Tutorial(List<String> imports, List<String> statements, List<String> prints) {
  private static final Pattern PIECE =
      Pattern.compile("<pre>\\{@code\\n(.*?)^ \\* }</pre>$", Pattern.DOTALL | Pattern.MULTILINE);
  private static final String MARGIN = " *";
  private static final String PRINTS = "// prints ";

  static Tutorial of(String source) {
    List<String> imports = new ArrayList<>();
    List<String> statements = new ArrayList<>();
    List<String> prints = new ArrayList<>();
    for (Matcher pieces = PIECE.matcher(source); pieces.find(); ) {
      for (String line : pieces.group(1).lines().map(Tutorial::withoutMargin).toList()) {
        (line.startsWith("import ") ? imports : statements).add(line);
        int at = line.indexOf(PRINTS);
        if (at >= 0) {
          prints.add(line.substring(at + PRINTS.length()));
        }
      }
    }
    return new Tutorial(imports, statements, prints);
  }

  private static String withoutMargin(String line) {
    String code = line.startsWith(MARGIN) ? line.substring(MARGIN.length()) : line;
    return code.startsWith(" ") ? code.substring(1) : code;
  }

  /**
   * A class that runs it.
   *
   * @param shownUrl the server that it names, in whose place the first argument comes
   * @throws IllegalStateException when it names no such server
   */
  String program(String className, String shownUrl) {
    String body = statements.stream().collect(Collectors.joining("\n    "));
    String literal = "\"" + shownUrl + "\"";
    if (!body.contains(literal)) {
      throw new IllegalStateException("the tutorial does not speak to " + shownUrl);
    }
    return """
        %s
        public class %s {
          public static void main(String[] arguments) throws Exception {
            String url = arguments[0];
            String password = arguments[1];
            %s
          }
        }
        """
        .formatted(String.join("\n", imports), className, body.replace(literal, "url"));
  }
}
