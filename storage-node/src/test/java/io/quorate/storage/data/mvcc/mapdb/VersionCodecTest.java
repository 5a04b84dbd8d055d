package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class VersionCodecTest {
  @Test
  void aMovedVersionKeepsItsReleasedBytes() {
    Version moved = new Version(9, 2, 3, 0, 0, 5, Stamp.NONE, new byte[] {7});
    byte[] bytes = VersionCodec.encode(moved, false);
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("040907030507");
    assertThat(VersionCodec.decode(bytes, false)).usingRecursiveComparison().isEqualTo(moved);
  }
}
