package io.quorate.cli.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.client.MalformedJsonException;
import io.quorate.client.Transaction;
import io.quorate.proto.file.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a transaction from a file, standard input, or interactive prompts. */
final class TxnInput {
  /** Larger than the request size limit, to allow for comments. */
  private static final int MAX_BYTES = 8 << 20;

  private TxnInput() {}

  /**
   * Reads a transaction.
   *
   * @param file {@code -} or null for standard input; null prompts if that is a terminal
   */
  static Transaction read(Shell shell, @Nullable String file) throws IOException {
    if (file == null && shell.inIsTerminal()) {
      return ask(shell);
    }
    if (file == null || file.equals("-")) {
      return parse("", shell.in().readNBytes(MAX_BYTES + 1));
    }
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return parse(file + ", ", in.readNBytes(MAX_BYTES + 1));
    }
  }

  /** Prompts for one part at a time, like etcdctl; end of input ends all parts. */
  private static Transaction ask(Shell shell) throws IOException {
    BufferedReader in = new BufferedReader(new InputStreamReader(shell.in(), UTF_8.newDecoder()));
    TxnText text = new TxnText();
    TxnText.Part asked = TxnText.Part.END;
    try {
      while (text.part() != TxnText.Part.END) {
        if (text.part() != asked) {
          asked = text.part();
          shell.say(asked.prompt);
        }
        String line = in.readLine();
        if (line == null) {
          break;
        }
        text.line(line);
      }
      return text.transaction();
    } catch (TxnSyntaxException e) {
      throw malformed("", e);
    } catch (CharacterCodingException e) {
      throw new CliException(ExitCode.ERROR, "the input is not UTF-8", e);
    }
  }

  private static Transaction parse(String place, byte[] input) throws IOException {
    if (input.length > MAX_BYTES) {
      throw CliException.error(
          place + "the transaction exceeds the limit of " + MAX_BYTES + " bytes");
    }
    try {
      String text = TextFile.decode(place, input);
      // No line of the text form begins with a brace.
      return text.stripLeading().startsWith("{")
          ? Transaction.ofJson(text.getBytes(UTF_8))
          : TxnText.parse(text);
    } catch (MalformedJsonException | TxnSyntaxException e) {
      throw malformed(place, e);
    }
  }

  private static CliException malformed(String place, Exception cause) {
    return new CliException(ExitCode.ERROR, place + cause.getMessage(), cause);
  }
}
