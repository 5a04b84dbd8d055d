package io.quorate.storage.data.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class SnapshotFormatTest {
  @Test
  void aMovedVersionKeepsItsReleasedBytes() {
    Version moved = new Version(9, 2, 3, 0, 0, 5, Stamp.NONE, new byte[] {7});
    ByteWriter out = new ByteWriter(16);
    SnapshotFormat.writeVersion(out, moved);
    byte[] bytes = out.toByteArray();
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("05090703050107");
    assertThat(SnapshotFormat.readVersion(new ByteReader(bytes)))
        .usingRecursiveComparison()
        .isEqualTo(moved);
  }
}
