package io.quorate.storage.file;

import static io.quorate.storage.file.DurableFiles.BYTES_PER_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class WriteBehindTest {
  private final Queue<Runnable> queued = new ArrayDeque<>();
  private int syncs;
  private final WriteBehind file = new WriteBehind(() -> syncs++, queued::add);

  @Test
  void smallWritesAddUpToOneSync() {
    file.wrote(BYTES_PER_SYNC - 1);
    assertThat(queued).isEmpty();
    file.wrote(1);
    queued.remove().run();
    assertThat(syncs).isEqualTo(1);
    file.wrote(1);
    assertThat(queued).isEmpty();
  }

  @Test
  void aSlowDiskHasOneSyncQueuedForTheFile() {
    file.wrote(BYTES_PER_SYNC);
    file.wrote(BYTES_PER_SYNC);
    assertThat(queued).hasSize(1);
    queued.remove().run();
    file.wrote(BYTES_PER_SYNC);
    assertThat(queued).hasSize(1);
  }
}
