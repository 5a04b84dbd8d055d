package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.background.backup.store.BackupStore;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptedKeysTest {
  private static final List<String> OLD = List.of("old");
  private static final List<String> NEW = List.of("new");

  @Test
  void aNodeThatJoinsWithAnotherKeyChangesNothing() {
    assertThat(AcceptedKeys.accepted(OLD, List.of(OLD, OLD, NEW, NEW, NEW))).isEqualTo(OLD);
  }

  @Test
  void amongNodesThatHaveNeverAgreedOnlyAMajorityWrites() {
    assertThat(AcceptedKeys.accepted(List.of(), List.of(OLD, OLD, NEW))).isEqualTo(OLD);
    assertThat(AcceptedKeys.accepted(List.of(), List.of(OLD, NEW))).isEmpty();
  }

  @Test
  void aRotationAddsTheNewKeyWhenTheLastNodeHasIt() {
    List<String> both = List.of("new", "old");
    assertThat(AcceptedKeys.accepted(OLD, List.of(both, both, OLD))).isEqualTo(OLD);
    assertThat(AcceptedKeys.accepted(OLD, List.of(both, both, List.of("old", "new"))))
        .isEqualTo(both);
    assertThat(AcceptedKeys.accepted(both, List.of(NEW, NEW, NEW))).isEqualTo(NEW);
  }

  @Test
  void aNodeThatHasMissedTheEndOfARotationStopsUsingTheOldKey() {
    List<String> both = List.of("old", "new");
    assertThat(AcceptedKeys.accepted(both, List.of(NEW, both, both))).containsExactly("new", "old");
    assertThat(AcceptedKeys.accepted(both, List.of(NEW, NEW, both))).isEqualTo(NEW);
  }

  @Test
  void aNodeWithoutAKeyDoesNotTurnEncryptionOff() {
    assertThat(AcceptedKeys.accepted(OLD, List.of(OLD, List.of(BackupStore.NO_KEY))))
        .isEqualTo(OLD);
  }
}
