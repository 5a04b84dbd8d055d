package io.quorate.storage.data.apply.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.saving.UsageFile;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What tenants have is right whatever a start finds; {@code ModelTest} has the changes. */
class UsageTest {
  private static final Position POSITION = new Position(9, 2, 7, 3, 1_000, 4, 0x1234);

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
  void itIsKeptBesideAStoreThatIsClosedCleanly() {
    fixture.restartTrusted();
    assertThat(directory.resolve("usage")).exists();
    isAsItWas();
  }

  @Test
  void aStoreWithoutTheFileIsCounted() throws IOException {
    fixture.machine().close();
    Files.delete(directory.resolve("usage"));
    fixture.restartTrusted();
    isAsItWas();
  }

  @Test
  void aFileOfAnotherPositionIsOfNoEffect() throws IOException {
    fixture.restartTrusted();
    byte[] old = Files.readAllBytes(directory.resolve("usage"));
    put(2, "c", "more");
    put(2, "c", "");
    fixture.machine().close();
    Files.write(directory.resolve("usage"), old);
    fixture.restartTrusted();
    isAsItWas();
  }

  @Test
  void aDamagedFileIsOfNoEffect() throws IOException {
    fixture.machine().close();
    Path file = directory.resolve("usage");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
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
  void theFilesBytesStayTheSame() {
    TreeMap<Integer, Usage> usages =
        new TreeMap<>(Map.of(1, new Usage(3, 300, 5), 9, new Usage(1, 1)));
    byte[] bytes = UsageFile.bytes(POSITION, usages);
    assertThat(HexFormat.of().formatHex(bytes))
        .startsWith(
            "5155534147450002000000000000000900000000000000070000000000001234"
                + "020000000103ac020500000009010100")
        .hasSize(112);
    byte[] withoutKeptBytes =
        HexFormat.of()
            .parseHex(
                "5155534147450001000000000000000900000000000000070000000000001234"
                    + "020000000103ac02000000090101d17a6d1ba5c87ccf");
    assertThat(UsageFile.parse(withoutKeptBytes, POSITION)).isEmpty();
    assertThat(UsageFile.parse(bytes, POSITION)).contains(usages);
    assertThat(UsageFile.parse(bytes, new Position(9, 2, 7, 3, 1_000, 4, 0x1235))).isEmpty();
    assertThatThrownBy(() -> UsageFile.parse(new byte[3], POSITION))
        .isInstanceOf(MalformedException.class);
  }
}
