package io.quorate.model.secret;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Cryptographically strong random bytes, for keys, nonces, tokens and ids. Thread-safe. */
public final class RandomBytes {
  private static final SecureRandom RANDOM = new SecureRandom();

  private RandomBytes() {}

  public static byte[] of(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /** Returns {@code count} random bytes as twice as many lowercase hexadecimal digits. */
  public static String hex(int count) {
    return HexFormat.of().formatHex(of(count));
  }
}
