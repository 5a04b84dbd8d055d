package io.quorate.storage.data.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.Damage;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotManifest.Part;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A manifest is rejected as damaged, or it names only files in its own directory. */
class SnapshotManifestFuzzTest {
  private static final byte[] GOOD =
      SnapshotManifest.EMPTY
          .plus(new Part(Part.name(0, 70), 900, 900, new Position(70, 3, 900, 800, 123, 3, -5)))
          .plus(new Part(Part.name(70, 90), 200, 300, new Position(90, 4, 950, 800, 130, 4, 17)))
          .encode();

  /**
   * The first byte: 0 damages the file, 1 its content under a right checksum, others replace it.
   */
  @FuzzTest
  void aManifestIsRejectedOrSafeToUse(byte[] input) {
    if (input.length == 0) {
      return;
    }
    ByteBuffer rest = ByteBuffer.wrap(input, 1, input.length - 1);
    byte[] bytes =
        switch (input[0]) {
          case 0 -> Damage.apply(rest, GOOD);
          case 1 -> sealed(Damage.apply(rest, Arrays.copyOf(GOOD, GOOD.length - Long.BYTES)));
          default -> sealed(Arrays.copyOfRange(input, 1, input.length));
        };
    SnapshotManifest manifest;
    try {
      manifest = SnapshotManifest.decode(bytes);
    } catch (SnapshotDamagedException rejected) {
      assertThat(bytes).isNotEqualTo(GOOD);
      return;
    }
    assertThat(manifest.parts()).noneMatch(part -> part.name().contains("/"));
    assertThat(SnapshotManifest.decode(manifest.encode())).isEqualTo(manifest);
    if (input[0] == 0) {
      assertThat(bytes).isEqualTo(GOOD);
    }
  }

  private static byte[] sealed(byte[] content) {
    return new ByteWriter(content.length + Long.BYTES)
        .raw(content)
        .i64(XxHash64.hash(content))
        .toByteArray();
  }
}
