package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.raft.log.SharedLog;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogConfigurationTest {
  @Test
  void aTruncatedChangeOfMembersIsNoLongerReported(@TempDir Path directory) {
    JRaftProcess.prepare();
    try (SharedLog shared = SharedLog.open(directory)) {
      shared.create("g");
      JRaftLogStorage log = Entries.open(shared, "g");
      log.appendEntries(List.of(Entries.members(1, 1, "a"), Entries.members(2, 1, "a", "b")));
      log.truncateSuffix(1);
      assertThat(log.configuration().getConf().getPeers()).containsExactly(PeerIds.of("a"));
      log.truncateSuffix(0);
      assertThat(log.configuration()).isNull();
    }
  }
}
