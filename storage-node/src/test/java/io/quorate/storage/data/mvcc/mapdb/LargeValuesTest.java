package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeValuesTest {
  private static final byte[] KEY = {'k'};

  /** Of a record of 65,520 bytes, the revision, this key and the checksum take 14. */
  private static final int PART = 65_506;

  private final CurrentTree tree;
  private final LargeValues large;

  LargeValuesTest(@TempDir Path directory) throws IOException {
    tree = TreeFiles.create(RecordStore.create(directory, SegmentPolicy.DEFAULT));
    large = new LargeValues((CheckedStore) tree.tree.getStore());
  }

  @AfterEach
  void close() {
    tree.release();
  }

  @ParameterizedTest
  @ValueSource(ints = {2_049, PART - 1, PART, PART + 1, 2 * PART, Limits.MAX_VALUE_BYTES})
  void aValueIsReadAsItWasWritten(int length) {
    byte[] value = random(length);
    for (byte[] key : new byte[][] {KEY, random(Limits.MAX_KEY_BYTES)}) {
      assertThat(large.get(large.put(key, 7, value), key, 7)).isEqualTo(value);
    }
  }

  @Test
  void aValueIsAbsentWhenOnePartWasFreedOrReused() {
    byte[] ids = large.put(KEY, 7, random(3 * PART));
    byte[] second = Arrays.copyOfRange(ids, 8, 16);
    large.delete(second);
    assertThat(large.get(ids, KEY, 7)).isNull();

    assertThat(large.put(KEY, 8, random(PART))).as("the id is reused").isEqualTo(second);
    assertThat(large.get(ids, KEY, 7)).isNull();
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }
}
