package io.quorate.model.secret;

import com.password4j.Argon2Function;
import java.lang.reflect.Field;
import java.util.Arrays;

/**
 * Password4j caches each Argon2 function for ever, with zeroed blocks as large as a hash's memory.
 * Each hash only copies them, so one block can stand for all. The library has no API for that.
 */
final class Argon2Template {
  private Argon2Template() {}

  static Argon2Function shrink(Argon2Function function) {
    long[][] blocks = blocks(function);
    Arrays.fill(blocks, blocks[0]);
    return function;
  }

  static long[][] blocks(Argon2Function function) {
    try {
      Field field = Argon2Function.class.getDeclaredField("initialBlockMemory");
      field.setAccessible(true);
      return (long[][]) field.get(function);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Password4j keeps its blocks differently", e);
    }
  }
}
