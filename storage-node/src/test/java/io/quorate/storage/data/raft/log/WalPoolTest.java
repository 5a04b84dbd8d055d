package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalPoolTest {
  @TempDir Path directory;
  private long written;
  private final List<Long> writtenAtSyncs = new ArrayList<>();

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

  @Test
  void aSpareIsSyncedInSmallSteps() throws IOException {
    new WalPool(directory, this::counting, 1 << 20, 1, 0).prepare();

    assertThat(writtenAtSyncs).containsExactly(256L << 10, 512L << 10, 768L << 10, 1024L << 10);
  }

  @Test
  void aSegmentThatTheWriterWaitsForIsSyncedOnce() throws IOException {
    new WalPool(directory, this::counting, 1 << 20, 1, 0).take(100).file().close();

    assertThat(writtenAtSyncs).containsExactly(1L << 20);
  }

  @Test
  void aSpareThatBlocksTheWriterIsSyncedOnce() throws IOException {
    new WalPool(directory, this::counting, 1 << 20, 1, 0).prepareAtOnce();

    assertThat(writtenAtSyncs).containsExactly(1L << 20);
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
        writtenAtSyncs.add(written);
        file.force();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
