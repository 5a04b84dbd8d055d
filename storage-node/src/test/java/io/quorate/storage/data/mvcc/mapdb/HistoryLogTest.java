package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HistoryLogTest {
  @TempDir Path directory;

  @Test
  void aDelayedSyncMayFindItsFileSealedOrClosed() throws IOException {
    Path file = directory.resolve("history-0.log");
    HistoryLog log = HistoryLog.create(file, 1 << 20);
    var _ =
        log.append(new byte[] {1}, 2, new Version(1, 1, 1, 0, 0, new byte[100_000]), Stamp.NONE);
    int end = log.usedBytes();

    log.seal(new byte[8], end);
    log.sync(1, end);
    assertThat(file).hasSize(end + 8);

    log.close();
    assertThatNoException().isThrownBy(() -> log.sync(1, end));
  }
}
