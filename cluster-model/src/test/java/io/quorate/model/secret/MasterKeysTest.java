package io.quorate.model.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MasterKeysTest {
  private static final String OLD = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
  private static final String NEW = "//79/Pv6+fj39vX08/Lx8O/u7ezr6uno5+bl5OPi4eA=";
  private static final String RECORD = "catalog/signing-key/1";
  private static final byte[] SECRET = "a secret".getBytes(UTF_8);

  /** What version 1 has written must open for ever: these bytes are in clusters' catalogs. */
  private static final byte[] GOLDEN =
      HexFormat.of()
          .parseHex(
              "01630dcd2966c4336600000000000000000000000174f6cc992786556a025c89e3acedd4644c9424421bc97109");

  private final MasterKeys old = MasterKeys.parse(OLD);

  @Test
  void theFormatStaysAsItIs() {
    byte[] nonce = new byte[12];
    nonce[11] = 1;
    assertThat(HexFormat.of().formatHex(old.seal(RECORD, SECRET, nonce)))
        .isEqualTo(HexFormat.of().formatHex(GOLDEN));
    assertThat(old.open(RECORD, GOLDEN)).isEqualTo(SECRET);
  }

  @Test
  void aSecretOpensInItsOwnRecordOnlyAndUnchanged() {
    byte[] sealed = old.seal(RECORD, SECRET);
    assertThat(old.open(RECORD, sealed)).isEqualTo(SECRET);
    assertThatThrownBy(() -> old.open("catalog/signing-key/2", sealed))
        .isInstanceOf(SealedException.class);
    for (int i = 0; i < sealed.length; i++) {
      byte[] changed = sealed.clone();
      changed[i] ^= 1;
      assertThatThrownBy(() -> old.open(RECORD, changed))
          .as("byte " + i)
          .isInstanceOf(SealedException.class);
    }
    assertThatThrownBy(() -> old.open(RECORD, new byte[0])).isInstanceOf(SealedException.class);
  }

  @Test
  void theFirstKeySealsAndAllOpen() {
    byte[] sealed = old.seal(RECORD, SECRET);
    MasterKeys both = MasterKeys.parse(NEW + "\n" + OLD + "\n");
    assertThat(both.open(RECORD, sealed)).isEqualTo(SECRET);
    assertThat(both.isCurrent(sealed)).isFalse();
    byte[] anew = both.seal(RECORD, SECRET);
    assertThat(both.isCurrent(anew)).isTrue();
    assertThat(MasterKeys.parse(NEW).open(RECORD, anew)).isEqualTo(SECRET);
    assertThatThrownBy(() -> old.open(RECORD, anew))
        .hasMessageContaining("not among this process's master keys");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "c2hvcnQ=", "not base64, but a secret of 32 bytes"})
  void whatIsNoKeyIsRefusedAndNotQuoted(String text) {
    assertThatThrownBy(() -> MasterKeys.parse(text))
        .isInstanceOf(SealedException.class)
        .hasMessageNotContaining("c2hvcnQ")
        .hasMessageNotContaining("secret of")
        .hasNoCause();
    assertThat(old.toString()).doesNotContain(OLD);
  }

  @Test
  void aFileIsFollowedWhileItIsGood(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("master.key");
    Files.writeString(file, OLD);
    MasterKeySource source = MasterKeySource.file(file);
    byte[] sealed = source.keys().orElseThrow().seal(RECORD, SECRET);

    Files.writeString(file, "nonsense");
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
    assertThat(source.keys().orElseThrow().open(RECORD, sealed)).isEqualTo(SECRET);

    Files.writeString(file, NEW + "\n" + OLD);
    Files.setLastModifiedTime(file, FileTime.fromMillis(2_000));
    assertThat(source.keys().orElseThrow().isCurrent(sealed)).isFalse();
  }
}
