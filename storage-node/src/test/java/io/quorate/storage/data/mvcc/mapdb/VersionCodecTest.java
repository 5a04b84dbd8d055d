package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.time.Instant;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VersionCodecTest {
  @Test
  void aMovedVersionKeepsItsReleasedBytes() {
    Version moved = new Version(9, 2, 3, 0, 0, 5, Stamp.NONE, new byte[] {7});
    byte[] bytes = VersionCodec.encode(moved, false);
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("040907030507");
    assertThat(VersionCodec.decode(bytes, false)).usingRecursiveComparison().isEqualTo(moved);
  }

  @Test
  void aStampHasFixedBytes() {
    Version stamped =
        new Version(9, 2, 3, 0, 0, new byte[] {7})
            .withStamp(new Stamp(1_700_000_000_123L, 4, null));

    byte[] bytes = VersionCodec.encode(stamped, false);

    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("08090703" + "fbd095ffbc31" + "05" + "07");
    assertThat(VersionCodec.decode(bytes, false)).usingRecursiveComparison().isEqualTo(stamped);
  }

  @ParameterizedTest
  @CsvSource({"1,7", "126,7", "127,8", "1000000,9"})
  void aStampTakesFewBytes(int authorId, int addedBytes) {
    Version plain = new Version(9, 2, 3, 0, 0, new byte[100]);
    Stamp stamp = new Stamp(Instant.parse("2100-01-01T00:00:00Z").toEpochMilli(), authorId, null);

    assertThat(VersionCodec.encode(plain.withStamp(stamp), false))
        .hasSize(VersionCodec.encode(plain, false).length + addedBytes);
  }
}
