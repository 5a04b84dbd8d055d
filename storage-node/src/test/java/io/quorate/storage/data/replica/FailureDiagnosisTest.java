package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.apply.saving.DiskExhaustedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.replica.ReplicaState.Remedy;
import io.quorate.storage.platform.finding.DamageCounts;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

final class FailureDiagnosisTest {
  private final FailureDiagnosis diagnosis =
      new FailureDiagnosis("n1", new RepairLimit(() -> 1), new DamageCounts());

  @Test
  void aRebuildThatDoesNotFitMayBeReplacedByACopy() {
    Throwable failure =
        new StoreFailedException(
            "can't load store-2", new UncheckedIOException(new DiskExhaustedException()));

    assertThat(diagnosis.of("g1", failure, false, 0).remedy()).isEqualTo(Remedy.REBUILD_OR_REPAIR);
    assertThat(diagnosis.of("g1", failure, true, 0).remedy()).isEqualTo(Remedy.REBUILD);
  }
}
