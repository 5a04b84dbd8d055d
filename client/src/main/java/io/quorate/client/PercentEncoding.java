package io.quorate.client;

import java.nio.charset.StandardCharsets;

/**
 * Percent-encodes key bytes for a URL path or query.
 *
 * <p>A slash is left unencoded, unless a proxy that normalises paths could remove it: {@code a//b}
 * and {@code a/../b} are valid keys. Encoding the dots would not help, since {@code %2E} equals a
 * dot (RFC 3986 §6.2.2.2).
 */
public final class PercentEncoding {
  private static final char[] HEX = "0123456789ABCDEF".toCharArray();
  private static final String UNRESERVED = "-._~";

  private PercentEncoding() {}

  /** Encodes a key for a URL path. */
  public static String path(byte[] key) {
    StringBuilder out = new StringBuilder(key.length + 16);
    for (int i = 0; i < key.length; i++) {
      if (key[i] == '/' && !isRemovable(key, i - 1, -1) && !isRemovable(key, i + 1, 1)) {
        out.append('/');
      } else {
        append(out, key[i]);
      }
    }
    String path = out.toString();
    return path.equals(".") || path.equals("..") ? path.replace(".", "%2E") : path;
  }

  /** Encodes bytes for a query parameter. */
  public static String query(byte[] value) {
    StringBuilder out = new StringBuilder(value.length + 16);
    for (byte b : value) {
      append(out, b);
    }
    return out.toString();
  }

  static String query(String value) {
    return query(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Adds a parameter to a query, unless it is empty. */
  static void parameter(StringBuilder query, String name, byte[] value) {
    if (value.length > 0) {
      query.append('&').append(name).append('=').append(query(value));
    }
  }

  /** Whether the segment that starts at the index, in either direction, is empty, "." or "..". */
  private static boolean isRemovable(byte[] key, int from, int step) {
    int at = from;
    while (at >= 0 && at < key.length && key[at] == '.' && at != from + 2 * step) {
      at += step;
    }
    return at < 0 || at >= key.length || key[at] == '/';
  }

  private static void append(StringBuilder out, byte b) {
    boolean letter = (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z');
    boolean digit = b >= '0' && b <= '9';
    boolean plain = letter || digit || (b > 0 && UNRESERVED.indexOf(b) >= 0);
    if (plain) {
      out.append((char) b);
    } else {
      out.append('%').append(HEX[(b >> 4) & 15]).append(HEX[b & 15]);
    }
  }
}
