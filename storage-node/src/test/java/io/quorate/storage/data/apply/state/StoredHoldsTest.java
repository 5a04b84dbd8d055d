package io.quorate.storage.data.apply.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.state.StoredHolds.HeldRevision;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Keyspaces;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredHoldsTest {
  @TempDir Path directory;

  private static Command update(Command.Mutation mutation) {
    return new Command.CatalogUpdate(List.of(), List.of(mutation));
  }

  @Test
  void aHoldHasTheseBytes() {
    Command.Mutation hold = StoredHolds.hold(7, new HeldRevision(2, 3, 1));
    assertThat(HexFormat.of().formatHex(hold.key()))
        .isEqualTo("686973746f72792d686f6c64732f0000000000000007");
    assertThat(HexFormat.of().formatHex(hold.value()))
        .isEqualTo("010000000000000002000000000000000300000001");
  }

  @Test
  void noCompactionPassesAHoldEvenAfterARestart() {
    MachineFixture fixture = new MachineFixture(directory);
    fixture.apply(
        update(StoredHolds.hold(7, new HeldRevision(1, 9, 1))),
        update(StoredHolds.hold(8, new HeldRevision(2, 9, 1))));
    fixture.restartTrusted();
    assertThat(compactAll(fixture)).isEqualTo(1);
    fixture.apply(update(StoredHolds.release(7)));
    assertThat(compactAll(fixture)).isEqualTo(2);
    fixture.apply(update(StoredHolds.release(8)));
    assertThat(compactAll(fixture)).isEqualTo(4);
  }

  @Test
  void otherTenantsAreStillCompactedByThemselves() {
    MachineFixture fixture = new MachineFixture(directory);
    fixture.apply(update(StoredHolds.hold(7, new HeldRevision(0, 9, 2))));
    assertThat(compactAll(fixture)).isEqualTo(1);
    assertThat(fixture.machine().position().compactRevision()).isZero();
  }

  private static long compactAll(MachineFixture fixture) {
    fixture.apply(
        new Command.Compact(100), new Command.CompactKeyspace(Keyspaces.ofTenant(1), 100));
    try (StateView view = fixture.machine().view()) {
      return view.compactRevision(1);
    }
  }
}
