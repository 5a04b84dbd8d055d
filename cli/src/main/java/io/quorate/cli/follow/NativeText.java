package io.quorate.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;

/** The JVM encodes paths and variables in its locale, and replaces what that can't express. */
final class NativeText {
  static final String NO_LOCALE = "it is not ASCII, so it needs a UTF-8 locale such as C.UTF-8";

  private static final boolean IS_UTF_8 =
      Charset.defaultCharset().equals(UTF_8)
          && "UTF-8".equals(System.getProperty("sun.jnu.encoding"));

  private NativeText() {}

  static boolean canEncode(String text) {
    return IS_UTF_8 || text.chars().allMatch(c -> c < 0x80);
  }
}
