package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalPoolTest {
  @TempDir Path directory;
  private long written;

  @ParameterizedTest
  @CsvSource({
    "8388608, 4096, 0, 8388608",
    "8388608, 65536, 0, 65536",
    // Too little free space.
    "8388608, 65536, 9223372036854775807, 8388608",
    // A small disk, on which a segment reserves its space.
    "262144, 65536, 0, 262144"
  })
  void aNewSegmentIsFilledWithZerosUnlessSyncsAreLarge(
      int segment, int perSync, long ampleBytes, long zeros) throws IOException {
    WalPool pool = new WalPool(directory, this::counting, segment, 1, ampleBytes);
    pool.noteBytesPerSync(perSync);

    WalPool.Taken taken = pool.take(100);
    taken.file().close();

    assertThat(written).isEqualTo(zeros);
    assertThat(taken.path()).hasBinaryContent(new byte[segment]);
  }

  private WalFile counting(Path path) throws IOException {
    WalFile file = WalFile.open(path);
    return new WalFile() {
      @Override
      public void write(ByteBuffer bytes, long position) throws IOException {
        written += bytes.remaining();
        file.write(bytes, position);
      }

      @Override
      public void force() throws IOException {
        file.force();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
