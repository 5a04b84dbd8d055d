package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.file.TextFile;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Gives a text file the same value however it was saved, and leaves binary files as they are. Pure.
 */
final class FileContent {
  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0e-\\x19\\x1c-\\x1f]");

  private FileContent() {}

  /**
   * Returns text as UTF-8 with LF and without a byte-order mark. Fails for text whose encoding is
   * uncertain.
   */
  static byte[] normalized(String file, byte[] bytes) {
    Charset charset = TextFile.charset(bytes, bytes.length);
    String text = new String(bytes, charset);
    boolean hasMark = text.startsWith("\ufeff");
    boolean isGuess = !hasMark && !charset.equals(UTF_8);
    if (CONTROL.matcher(text).find()
        || (isGuess && text.chars().filter(c -> c < 128).count() * 2 <= text.length())) {
      return bytes;
    }
    if (isGuess || !Arrays.equals(text.getBytes(charset), bytes)) {
      long lines =
          text.chars().limit(Math.max(0, text.indexOf('\ufffd'))).filter(c -> c == '\n').count();
      throw new SourceLine(file, (int) lines + 1)
          .error("this is not UTF-8; save it as UTF-8, or keep its bytes with --raw");
    }
    return text.substring(hasMark ? 1 : 0).replace("\r\n", "\n").getBytes(UTF_8);
  }
}
