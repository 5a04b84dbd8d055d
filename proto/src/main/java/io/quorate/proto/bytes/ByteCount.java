package io.quorate.proto.bytes;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A size with an optional binary unit, such as {@code 256}, {@code 4KiB} or {@code 10Gi}. */
public final class ByteCount {
  private static final Pattern FORM = Pattern.compile("([0-9]{1,18}) *(?:([kmgt])(?:ib?)?|b)?");
  private static final String UNITS = "kmgt";

  private ByteCount() {}

  /** Parses a size into bytes; empty if the text is invalid or the size does not fit a long. */
  public static OptionalLong parse(String text) {
    Matcher parts = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      return OptionalLong.empty();
    }
    long number = Long.parseLong(parts.group(1));
    int shift = parts.group(2) == null ? 0 : 10 * (UNITS.indexOf(parts.group(2)) + 1);
    return number <= Long.MAX_VALUE >> shift
        ? OptionalLong.of(number << shift)
        : OptionalLong.empty();
  }
}
