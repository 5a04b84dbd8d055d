package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.Damage;
import io.quorate.storage.data.mvcc.Position;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Manifests that are damaged, and ones with the right checksum and the fuzzer's content. */
class StoreManifestFuzzTest {
  private static final StoreManifest MANIFEST =
      new StoreManifest(
          new Position(70, 3, 900, 800, 123, 3, -5),
          new byte[] {9},
          List.of(new Segment.Listing(2, 4_096, 11, 0x0102_0304)),
          List.of(new StoreManifest.HistoryFile(5, 300)),
          BitSet.valueOf(new byte[] {-2, 15}));

  private final byte[] good = MANIFEST.toBytes();

  @Test
  void theBytesStayTheSame() {
    assertThat(HexFormat.of().formatHex(good))
        .isEqualTo(
            "5153544f524500010000000000000046000000000000000300000000000003840000000000000320"
                + "000000000000007b0000000000000003fffffffffffffffb0109010280200b010203040105ac0202"
                + "fe0f5e2c467299fa5254");
    assertThat(StoreManifest.parse(good)).usingRecursiveComparison().isEqualTo(MANIFEST);
  }

  @Test
  void aCompactRevisionAboveTheRevisionIsMalformed() {
    byte[] content = Arrays.copyOf(good, good.length - Long.BYTES);
    ByteBuffer.wrap(content).putLong(4 * Long.BYTES, 901);

    assertThatThrownBy(() -> StoreManifest.parse(sealed(content)))
        .isInstanceOf(MalformedException.class)
        .hasMessage("compactRevision 901 beyond revision 900");
  }

  /** The first byte: 0 damages the file, and others its content under a right checksum. */
  @FuzzTest
  void aManifestIsParsedOrMalformed(byte[] input) {
    if (input.length == 0) {
      return;
    }
    ByteBuffer rest = ByteBuffer.wrap(input, 1, input.length - 1);
    byte[] bytes =
        input[0] == 0
            ? Damage.apply(rest, good)
            : sealed(Damage.apply(rest, Arrays.copyOf(good, good.length - Long.BYTES)));
    StoreManifest parsed;
    try {
      parsed = StoreManifest.parse(bytes);
    } catch (MalformedException refused) {
      assertThat(bytes).isNotEqualTo(good);
      return;
    }
    assertThat(StoreManifest.parse(parsed.toBytes()).toBytes()).isEqualTo(parsed.toBytes());
    if (input[0] == 0) {
      assertThat(bytes).isEqualTo(good);
    }
  }

  private static byte[] sealed(byte[] content) {
    ByteWriter out = new ByteWriter(content.length + Long.BYTES);
    return out.raw(content).i64(XxHash64.hash(content)).toByteArray();
  }
}
