package io.quorate.storage.data.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Author;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class SnapshotFormatTest {
  @Test
  void aMovedVersionKeepsItsReleasedBytes() {
    Version moved = new Version(9, 2, 3, 0, 0, 5, Stamp.NONE, new byte[] {7});

    assertBytes(moved, "05090703050107");
  }

  @Test
  void stampsHaveFixedBytes() {
    Stamp stored = new Stamp(1_700_000_000_123L, 4, null);
    Stamp named = new Stamp(1_700_000_000_123L, 0, new Author("ada", "k", 2));
    Version version = new Version(9, 2, 3, 0, 0, new byte[] {7});

    assertBytes(version.withStamp(stored), "0909 fbd095ffbc31 05 0703 0107");
    assertBytes(version.withStamp(named), "0909 fbd095ffbc31 01 03616461 016b 02 0703 0107");
    assertBytes(Version.tombstone(9, stored), "0809 fbd095ffbc31 05");
  }

  private static void assertBytes(Version version, String hex) {
    ByteWriter out = new ByteWriter(16);
    SnapshotFormat.writeVersion(out, version);
    byte[] bytes = out.toByteArray();

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex.replace(" ", ""));
    assertThat(SnapshotFormat.readVersion(new ByteReader(bytes)))
        .usingRecursiveComparison()
        .isEqualTo(version);
  }
}
