package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import java.util.Arrays;

/** The order of keys, and the checks of the sizes of user-supplied keys and values. */
public final class Keys {
  private Keys() {}

  /** The lowest key above a key. */
  public static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /**
   * The end of a range whose last key is this one. The successor of the longest key would be too
   * long for a bound.
   */
  public static byte[] endAfter(byte[] key) {
    return key.length < Limits.MAX_KEY_BYTES ? successor(key) : KeyPrefix.end(key);
  }

  /** Validates and returns a key. */
  public static byte[] check(byte[] key) {
    if (key.length == 0) {
      throw QuorateException.invalid("the key is empty");
    }
    if (key.length > Limits.MAX_KEY_BYTES) {
      throw ErrorCode.KEY_TOO_LONG.error(
          "the key has " + key.length + " bytes; the limit is " + Limits.MAX_KEY_BYTES);
    }
    return key;
  }

  /** Validates and returns a prefix or a range bound. */
  public static byte[] checkBound(byte[] bound) {
    if (bound.length > Limits.MAX_KEY_BYTES) {
      throw ErrorCode.KEY_TOO_LONG.error(
          "prefix, start and end must each be at most " + Limits.MAX_KEY_BYTES + " bytes");
    }
    return bound;
  }

  public static void checkValue(int length) {
    if (length > Limits.MAX_VALUE_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error(
          "the value has " + length + " bytes; the limit is " + Limits.MAX_VALUE_BYTES);
    }
  }
}
