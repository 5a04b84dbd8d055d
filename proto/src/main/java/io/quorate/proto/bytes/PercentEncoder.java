package io.quorate.proto.bytes;

import java.util.HexFormat;

/** Makes any bytes fit for a header or a line of a log. {@link PercentDecoder} reads the result. */
public final class PercentEncoder {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private PercentEncoder() {}

  /** Encodes the percent sign, and all that is not visible ASCII. */
  public static String visible(byte[] bytes) {
    StringBuilder text = new StringBuilder(bytes.length);
    for (byte next : bytes) {
      if (next > ' ' && next < 0x7f && next != '%') {
        text.append((char) next);
      } else {
        text.append('%').append(HEX.toHexDigits(next));
      }
    }
    return text.toString();
  }
}
