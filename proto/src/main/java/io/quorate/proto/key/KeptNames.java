package io.quorate.proto.key;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;

/**
 * The beginning of the names under which a group stores a key's kept versions: the key with 255
 * after each 0, and then two zeros. That preserves the order of keys, and no key's beginning is a
 * prefix of another's. Pure.
 */
public final class KeptNames {
  private static final int ESCAPE = 255;

  private KeptNames() {}

  /** What the names of the versions of one key begin with. */
  public static byte[] ofKey(byte[] key) {
    return escaped(key).u8(0).u8(0).toByteArray();
  }

  /** What the names of the versions of all keys with a prefix begin with. */
  public static byte[] ofPrefix(byte[] prefix) {
    return escaped(prefix).toByteArray();
  }

  /** Reads the key at the beginning of a name. */
  public static byte[] readKey(ByteReader in) {
    ByteWriter key = new ByteWriter(in.remaining());
    for (int next = in.u8(); next != 0 || in.u8() == ESCAPE; next = in.u8()) {
      key.u8(next);
    }
    return key.toByteArray();
  }

  private static ByteWriter escaped(byte[] key) {
    ByteWriter out = new ByteWriter(key.length + 2);
    for (byte next : key) {
      out.u8(next & 0xFF);
      if (next == 0) {
        out.u8(ESCAPE);
      }
    }
    return out;
  }
}
