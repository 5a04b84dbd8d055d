package io.quorate.storage.data.apply.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.saving.SavedUsage;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What tenants have is right whatever a start finds; {@code ModelTest} has the changes. */
class UsageTest {
  @TempDir Path directory;
  private MachineFixture fixture;

  @BeforeEach
  void twoTenantsHaveKeys() {
    fixture = new MachineFixture(directory);
    fixture.apply(new Command.AssignShards(1, 0, 0, 1, true));
    fixture.apply(new Command.AssignShards(2, 0, 0, 1, true));
    put(1, "a", "12");
    put(1, "bb", "1");
    put(2, "c", "");
  }

  private void put(int tenantId, String key, String value) {
    fixture.apply(
        new Operation.Put(
            tenantId, 0, 1, Condition.ALWAYS, key.getBytes(UTF_8), value.getBytes(UTF_8)));
  }

  private void isAsItWas() {
    assertThat(fixture.machine().usageByTenant())
        .isEqualTo(Map.of(1, new Usage(2, 6), 2, new Usage(1, 1)));
  }

  @Test
  void itIsSavedWithACheckpoint() {
    fixture.restartTrusted();
    isAsItWas();
  }

  @Test
  void aTenantWithoutKeysIsForgotten() {
    fixture.apply(new Operation.Delete(2, 0, 1, Condition.ALWAYS, "c".getBytes(UTF_8)));
    assertThat(fixture.machine().usageByTenant()).containsOnlyKeys(1);
    assertThat(fixture.machine().usage(2)).isEqualTo(Usage.NONE);
  }

  @Test
  void theSavedBytesStayTheSame() {
    TreeMap<Integer, Usage> usages =
        new TreeMap<>(Map.of(1, new Usage(3, 300, 5), 9, new Usage(1, 1)));
    byte[] bytes = SavedUsage.bytes(usages);

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("020000000103ac020500000009010100");
    assertThat(SavedUsage.parse(bytes)).isEqualTo(usages);
  }
}
