package io.quorate.cli.push;

import java.util.function.Consumer;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerException;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.Token;

/** Finds the lines of a valid file on which the readers of its format disagree. Pure. */
final class Ambiguities {
  static final String SPRING_ADVICE =
      "for Spring, push the file's directory, and set quorate.config.format=files";

  private Ambiguities() {}

  /** SnakeYAML ends two kinds of token where YAML 1.2 continues them. */
  static void inYaml(String file, String text, Consumer<String> warnings) {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE);
    // The scanner rejects tabs between tokens, and escaped slashes.
    String spaced = text.replace('\t', ' ').replace("\\/", "\\_") + "\n";
    StreamReader reader = new StreamReader(spaced);
    Scanner scanner = new ScannerImpl(reader, options);
    int at = 0;
    int codePoints = 0;
    try {
      while (!scanner.checkToken(Token.ID.StreamEnd)) {
        Token token = scanner.getToken();
        int end = token.getEndMark().getIndex();
        if (end == token.getStartMark().getIndex()) {
          continue;
        }
        at = spaced.offsetByCodePoints(at, end - codePoints);
        codePoints = end;
        SourceLine line = new SourceLine(file, token.getStartMark().getLine() + 1);
        if (token.getTokenId() == Token.ID.Key && !Character.isWhitespace(spaced.charAt(at))) {
          warnings.accept(line + ": the ? is dropped, but YAML 1.2 keeps it; quote the text");
        } else if (token.getTokenId() == Token.ID.Anchor && spaced.charAt(at) == ':') {
          warnings.accept(
              line + ": the colon ends the anchor's name, but not in YAML 1.2; rename the anchor");
        }
      }
    } catch (ScannerException e) {
      warnings.accept(
          new SourceLine(file, reader.getLine() + 1)
              + ": this line is valid only because of a tab; check its value");
    }
  }
}
