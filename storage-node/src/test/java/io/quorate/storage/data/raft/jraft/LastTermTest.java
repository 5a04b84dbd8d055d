package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.NodeMetrics;
import com.alipay.sofa.jraft.option.LogManagerOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import io.quorate.storage.data.raft.log.SharedLog;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Lookups of terms through JRaft's own log manager, for entries that no cache holds. */
final class LastTermTest {
  @TempDir Path directory;
  private final LogManagerImpl manager = new LogManagerImpl();
  private SharedLog shared;
  private JRaftLogStorage storage;

  @BeforeEach
  void appendTwoTerms() {
    JRaftProcess.prepare();
    shared = SharedLog.open(directory);
    shared.create("g");
    storage = new JRaftLogStorage(shared.openGroup("g"));
    storage.appendEntries(Entries.range(1, 10, 1));
    storage.appendEntries(Entries.range(11, 200, 2));
  }

  private void startManager() {
    LogManagerOptions options = new LogManagerOptions();
    options.setGroupId("g");
    options.setLogStorage(storage);
    options.setConfigurationManager(new ConfigurationManager());
    options.setRaftOptions(new RaftOptions());
    options.setNodeMetrics(new NodeMetrics(false));
    assertThat(manager.init(options)).isTrue();
  }

  @AfterEach
  void stop() throws InterruptedException {
    manager.shutdown();
    manager.join();
    shared.close();
  }

  @Test
  void theLastTermIsKnownWithoutReadingTheEntry() {
    startManager();
    shared.close();
    assertThat(manager.getTerm(11)).isEqualTo(2);
    assertThatThrownBy(() -> manager.getEntry(11)).hasRootCauseMessage("the log is closed");
  }

  @Test
  void entriesKeepTheirDataAndEarlierOnesTheirTerm() {
    startManager();
    assertThat(manager.getTerm(10)).isEqualTo(1);
    assertThat(Entries.text(manager.getEntry(11))).isEqualTo("entry 11 of term 2");
  }

  @Test
  @ExtendWith(JRaftChecklist.class)
  void theEntryWithoutDataThatServesATermReachesNoReader() {
    startManager();

    assertThat(manager.getTerm(11)).isEqualTo(2);

    assertThat(Entries.text(manager.getEntry(11))).isEqualTo("entry 11 of term 2");
  }

  @Test
  void droppedEntriesHaveNoTerm() {
    storage.truncateSuffix(150);
    assertThat(storage.term(151)).isZero();
    storage.appendEntries(Entries.range(151, 160, 2));
    storage.truncatePrefix(155);
    assertThat(storage.term(154)).isZero();
    assertThat(storage.term(155)).isEqualTo(2);
    storage.reset(156);
    assertThat(storage.term(156)).isZero();
    startManager();
  }
}
