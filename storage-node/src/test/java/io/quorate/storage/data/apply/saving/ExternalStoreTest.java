package io.quorate.storage.data.apply.saving;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cleanly closed store that can be lost without its log, or be newer than it. */
class ExternalStoreTest {
  @TempDir Path home;
  private SavedReplica replica;
  private List<String> content;

  @BeforeEach
  void writeAndStop() throws IOException {
    replica = new SavedReplica(home);
    replica.put("key", new byte[] {1});
    replica.saveSnapshot();
    replica.put("key", new byte[] {2});
    replica.machine.saver().saveIncrement();
    replica.put("key", new byte[] {3});
    content = replica.content();
    replica.close();
  }

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  void isReusedIfTheLogHasItsLastEntry() {
    replica.start(3);
    assertThat(replica.content()).isEqualTo(content);
  }

  @Test
  void isDiscardedIfItIsAheadOfTheLog() {
    replica.start(2);
    assertThat(replica.machine.appliedIndex()).isEqualTo(2);
  }

  @Test
  void isRebuiltWithItsHistory() throws IOException {
    DurableFiles.deleteTree(home.resolve("state"));
    replica.start(3);
    assertThat(replica.machine.appliedIndex()).isEqualTo(2);
    replica.replay();
    assertThat(replica.content()).isEqualTo(content);
  }
}
