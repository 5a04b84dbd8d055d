package io.quorate.proto.key;

import net.jpountz.xxhash.StreamingXXHash64;
import net.jpountz.xxhash.XXHash64;
import net.jpountz.xxhash.XXHashFactory;

/** XXH64 with seed 0, as published at xxhash.com; the Java instance, which needs no native code. */
public final class XxHash64 {
  private static final XXHashFactory FACTORY = XXHashFactory.fastestJavaInstance();
  private static final XXHash64 HASH = FACTORY.hash64();

  private XxHash64() {}

  /** An incremental hasher, for bytes that arrive in parts. */
  public static StreamingXXHash64 streaming() {
    return FACTORY.newStreamingHash64(0);
  }

  public static long hash(byte[] bytes) {
    return HASH.hash(bytes, 0, bytes.length, 0);
  }

  public static long hash(byte[] bytes, int offset, int length) {
    return HASH.hash(bytes, offset, length, 0);
  }
}
