package io.quorate.storage.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {
  private static final byte[] KEY = {'k'};

  @TempDir Path directory;

  /** Else all who follow would look through thousands of records whenever a generation is full. */
  @Test
  void whatCameLastIsFoundAtOnceInTheGenerationBeforeTheNewestToo() throws IOException {
    History history = History.create(directory);
    long revision = fill(history, 0, 2);
    assertThat(history.generations().get(0).supersededAfter(revision - 4)).hasSize(3);

    fill(history, revision, 3);
    assertThat(history.generations().get(0).supersededAfter(revision - 4))
        .as("nobody follows it any more")
        .hasSize(Generation.MAX_RECORDS);
    history.discard();
  }

  /** Adds until there are so many generations; returns the revision that began the last. */
  private static long fill(History history, long after, int generations) throws IOException {
    long revision = after;
    while (history.generations().size() < generations) {
      history.add(KEY, null, ++revision);
    }
    return revision;
  }
}
