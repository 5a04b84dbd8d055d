package io.quorate.system.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.LongTest;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The last step of the sequences of {@link RecoveryIT}, on its own. */
@LongTest
final class StalledUndoIT {
  @Test
  void stalledRevertsAndRestoresKeepLaterChanges() throws Exception {
    long seed = Long.getLong("recovery.seed", new Random().nextInt(1_000_000));
    try (RecoverySequence sequence = new RecoverySequence(seed, Optional.empty())) {
      new StalledUndo(sequence).run();
      assertThat(sequence.judge.violations()).as("seed " + seed).isEmpty();
      sequence.discard();
    }
  }
}
