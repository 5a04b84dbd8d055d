package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.alipay.sofa.jraft.entity.LogId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinPositionTest {
  /** Entry 300 of term 7. */
  private static final byte[] GOLDEN =
      HexFormat.of().parseHex("010000000000000007000000000000012c3c3568d5");

  @TempDir Path directory;

  @Test
  void theHighestPositionIsStoredAsTheGoldenBytes() throws IOException {
    JoinPosition joined = JoinPosition.read(directory);

    joined.raiseTo(new LogId(900, 6));
    joined.raiseTo(new LogId(300, 7));
    joined.raiseTo(new LogId(299, 7));

    assertThat(directory.resolve(JoinPosition.FILE)).hasBinaryContent(GOLDEN);
  }

  @Test
  void logsAreComparedByTermAndThenByIndex() throws IOException {
    JoinPosition joined = read(GOLDEN);

    assertThat(joined.isReachedBy(new LogId(900, 6))).isFalse();
    assertThat(joined.isReachedBy(new LogId(299, 7))).isFalse();
    assertThat(joined.isReachedBy(new LogId(300, 7))).isTrue();
    assertThat(joined.isReachedBy(new LogId(200, 8))).isTrue();
  }

  @Test
  void everyLogReachesAPositionThatIsDeletedOrMissing() throws IOException {
    JoinPosition joined = read(GOLDEN);

    joined.delete();

    assertThat(joined.isReachedBy(new LogId())).isTrue();
    assertThat(JoinPosition.read(directory).isReachedBy(new LogId())).isTrue();
  }

  @Test
  void aDamagedFileOrAnUnknownVersionIsRejected() {
    for (int at = 0; at < GOLDEN.length; at++) {
      byte[] flipped = GOLDEN.clone();
      flipped[at] ^= 1;
      byte[] truncated = Arrays.copyOf(GOLDEN, at);
      assertThatIOException().isThrownBy(() -> read(flipped));
      assertThatIOException().isThrownBy(() -> read(truncated));
    }
    byte[] nextVersion = HexFormat.of().parseHex("020000000000000007000000000000012cdc180c34");
    assertThatIOException().isThrownBy(() -> read(nextVersion));
  }

  @Test
  void aFileThatIsDamagedAfterItWasReadIsRestored() throws IOException {
    assertThat(JoinPosition.read(directory).restore()).isFalse();
    JoinPosition joined = read(GOLDEN);
    assertThat(joined.restore()).isFalse();
    Files.write(directory.resolve(JoinPosition.FILE), new byte[GOLDEN.length]);

    assertThat(joined.restore()).isTrue();

    assertThat(directory.resolve(JoinPosition.FILE)).hasBinaryContent(GOLDEN);
  }

  private JoinPosition read(byte[] bytes) throws IOException {
    Files.write(directory.resolve(JoinPosition.FILE), bytes);
    return JoinPosition.read(directory);
  }
}
