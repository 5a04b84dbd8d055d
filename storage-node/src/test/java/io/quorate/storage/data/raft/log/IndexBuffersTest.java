package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexBuffersTest {
  private static final int LARGE = IndexBuffers.MAX_HEAP_BYTES * 3 / 2;

  @TempDir Path directory;

  @Test
  void largeBuffersAreSeparateZerosOffTheHeapAndLeaveNoFile() {
    IndexBuffers buffers = new IndexBuffers(directory.resolve("index.tmp"));
    ByteBuffer first = buffers.allocate(LARGE).putLong(LARGE - 8, 7);
    ByteBuffer second = buffers.allocate(LARGE);
    assertThat(first.isDirect()).isTrue();
    assertThat(first.getLong(LARGE - 8)).isEqualTo(7);
    assertThat(second).isEqualTo(ByteBuffer.allocate(LARGE));
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theHeapIsUsedWhenNoFileCanBeWritten() {
    IndexBuffers buffers = new IndexBuffers(directory.resolve("missing").resolve("index.tmp"));
    assertThat(buffers.allocate(LARGE)).isEqualTo(ByteBuffer.allocate(LARGE));
  }
}
