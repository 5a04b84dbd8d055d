package io.quorate.proto.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedBlockTest {
  private static final byte[] NOTHING = new byte[0];

  private final SortedBlock.Builder builder = new SortedBlock.Builder(0);

  private static SortedBlock decoded(SortedBlock block) {
    return SortedBlock.read(new ByteReader(block.write(new ByteWriter(0)).toByteArray()), false);
  }

  private static byte[] key(int number) {
    return new ByteWriter(4).i32(number).toByteArray();
  }

  @Test
  void keysAscendAsUnsignedBytes() {
    byte[] high = {(byte) 0x80};
    SortedBlock block =
        decoded(builder.add(new byte[] {0x7F}, NOTHING, 0).add(high, key(7), 5_000).build());
    assertThat(block.keys()).isEqualTo(2);
    assertThat(block.dataBytes()).isEqualTo(6);
    SortedBlock.Cursor row = block.cursor();
    assertThat(row.next()).isTrue();
    assertThat(row.key()).containsExactly(0x7F);
    assertThat(row.next()).isTrue();
    assertThat(row.key()).isEqualTo(high);
    assertThat(row.value()).isEqualTo(key(7));
    assertThat(row.ttlMs()).isEqualTo(5_000);
    assertThat(row.next()).isFalse();
  }

  /** No row; an empty key; a key twice; descending keys; a row without its TTL. */
  @ParameterizedTest
  @ValueSource(strings = {"00", "03000000", "080161000001610000", "080162000001610000", "03016100"})
  void anInvalidBlockIsMalformed(String hex) {
    assertThatThrownBy(() -> SortedBlock.read(new ByteReader(HexFormat.of().parseHex(hex)), false))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void theNumberOfKeysIsLimited() {
    ByteWriter rows = new ByteWriter(0).bytes(key(0)).bytes(NOTHING).varint(0);
    for (int i = 1; i <= Limits.MAX_BLOCK_KEYS; i++) {
      builder.add(key(i), NOTHING, 0);
      rows.bytes(key(i)).bytes(NOTHING).varint(0);
    }
    assertThat(builder.hasRoomFor(1, 0)).isFalse();
    assertThat(decoded(builder.build()).keys()).isEqualTo(Limits.MAX_BLOCK_KEYS);
    byte[] oneMore = new ByteWriter(0).bytes(rows.toByteArray()).toByteArray();
    assertThatThrownBy(() -> SortedBlock.read(new ByteReader(oneMore), false))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void theLargestRowFitsIntoABlock() {
    builder.add(
        new byte[Limits.MAX_KEY_BYTES], new byte[Limits.MAX_VALUE_BYTES], Limits.MAX_TTL_MS);
    assertThat(builder.hasRoomFor(Limits.MAX_KEY_BYTES, 0)).isFalse();
    assertThat(decoded(builder.build()).hasValidTtls()).isTrue();
  }

  @Test
  void aBuilderRejectsAKeyOutOfOrderUntilItStartsTheNextBlock() {
    builder.add(key(2), NOTHING, 1);
    assertThatThrownBy(() -> builder.add(key(2), NOTHING, 0))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(decoded(builder.build()).hasValidTtls()).isFalse();
    assertThat(builder.add(key(1), NOTHING, 0).build().hasValidTtls()).isTrue();
  }
}
