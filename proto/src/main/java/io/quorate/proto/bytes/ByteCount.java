package io.quorate.proto.bytes;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A size with an optional binary unit, such as {@code 256}, {@code 1.5KiB} or {@code 10Gi}. */
public final class ByteCount {
  private static final Pattern FORM =
      Pattern.compile("([0-9]{1,18})(?: *b?|(\\.[0-9]{1,9})? *([kmgt])(?:ib?)?)");
  private static final Pattern AMBIGUOUS = Pattern.compile("(?i)([0-9.]{1,28}) *([kmgt])b");
  private static final String UNITS = "kmgt";

  private ByteCount() {}

  /**
   * Parses a size into bytes, rounded down; empty if the text is invalid or the size does not fit a
   * long.
   */
  public static OptionalLong parse(String text) {
    Matcher parts = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      return OptionalLong.empty();
    }
    int shift = parts.group(3) == null ? 0 : 10 * (UNITS.indexOf(parts.group(3)) + 1);
    BigInteger bytes =
        new BigDecimal(parts.group(1) + Objects.requireNonNullElse(parts.group(2), ""))
            .multiply(BigDecimal.valueOf(1L << shift))
            .toBigInteger();
    return bytes.bitLength() < Long.SIZE
        ? OptionalLong.of(bytes.longValue())
        : OptionalLong.empty();
  }

  /** Writes a size with the largest unit that keeps it exact, such as {@code 512MiB}. */
  public static String text(long bytes) {
    int power = bytes > 0 ? Math.min(UNITS.length(), Long.numberOfTrailingZeros(bytes) / 10) : 0;
    return power == 0
        ? Long.toString(bytes)
        : (bytes >> (10 * power))
            + UNITS.substring(power - 1, power).toUpperCase(Locale.ROOT)
            + "iB";
  }

  /** The end of an error message that says why a size such as 2GB is rejected; else empty. */
  public static String advice(String text) {
    Matcher parts = AMBIGUOUS.matcher(text);
    return parts.matches()
        ? "; %2$sB can mean a power of 1000 or of 1024, so write %1$s%2$siB or a number of bytes"
            .formatted(parts.group(1), parts.group(2).toUpperCase(Locale.ROOT))
        : "";
  }
}
