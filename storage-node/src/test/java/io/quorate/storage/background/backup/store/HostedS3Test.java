package io.quorate.storage.background.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.background.backup.files.FakeS3;
import io.quorate.storage.background.backup.files.S3Files;
import io.quorate.storage.background.backup.files.S3Server;
import io.quorate.storage.platform.file.NewFile;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup store under the rules and failures of hosted S3 services. */
@SlowTest
@Tag(Suite.BACKUP)
class HostedS3Test {
  private FakeS3 s3;
  private S3Files files;

  @BeforeEach
  void start() throws IOException {
    S3Server.setCredentials("");
    s3 = new FakeS3();
    files = new S3Files(s3.bucket());
  }

  @AfterEach
  void stop() {
    s3.close();
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  /** Writes in pieces of different sizes, as compressed blocks are. */
  private void write(String name, byte[] content) throws IOException {
    try (NewFile file = files.create("backup", name)) {
      Random sizes = new Random(1);
      for (int at = 0; at < content.length; ) {
        int length = Math.min(1 + sizes.nextInt(1 << 20), content.length - at);
        file.write(content, at, length);
        at += length;
      }
      file.commit();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 16 << 20, (34 << 20) + 1})
  void uploadsCarryTheirMd5AndHaveEqualParts(int length) throws IOException {
    byte[] content = random(length);

    write("part", content);

    assertThat(Arrays.mismatch(s3.objects.get("backup/part"), content)).isEqualTo(-1);
  }

  @Test
  void anUploadWhoseCompletionIsRepeatedSucceeds() throws IOException {
    s3.lostCompletions.set(1);

    write("part", random((16 << 20) + 1));

    assertThat(files.size("backup", "part")).isEqualTo((16 << 20) + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup/part", "backup/other"})
  void anAbortedUploadFailsWhateverObjectsExist(String existing) {
    s3.objects.put(existing, random(1));
    s3.abortsUploads = true;

    assertThatThrownBy(() -> write("part", random((16 << 20) + 1))).hasMessageContaining("aborted");
  }

  @Test
  void aPageIsFullAlthoughTheStoreReturnsShorterOnes() throws IOException {
    List.of("a", "b", "c", "d", "e").forEach(name -> s3.objects.put("changes/" + name, random(1)));

    assertThat(files.list("changes", "a", 3)).containsExactly("b", "c", "d");
  }

  @Test
  void aBlockedUploadIsRetried() throws IOException {
    files = new S3Files(s3.bucket(), Duration.ofSeconds(2), Duration.ofSeconds(20));
    s3.stalls.set(1);

    // More than the sockets buffer, so the write blocks and no read timeout ends it.
    write("part", new byte[15 << 20]);

    assertThat(s3.objects).containsKey("backup/part");
  }

  @Test
  void aBlockedDownloadIsRetried() throws IOException {
    files = new S3Files(s3.bucket(), Duration.ofSeconds(2), Duration.ofSeconds(20));
    s3.objects.put("backup/part", random(1_000));
    s3.stalls.set(1);

    try (InputStream in = Channels.newInputStream(files.open("backup", "part"))) {
      assertThat(in.readAllBytes()).isEqualTo(random(1_000));
    }
  }

  @Test
  void deletingADirectoryAbortsAllItsUploads() throws IOException {
    for (int i = 0; i < 5; i++) {
      s3.beginUpload("backup/part" + i);
      s3.objects.put("backup/file" + i, random(1));
    }
    s3.beginUpload("backup-2/part");

    files.deleteDirectory("backup");

    assertThat(s3.objects).isEmpty();
    assertThat(s3.unfinishedUploads()).containsExactly("backup-2/part");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ListBucketMultipartUploads", "AbortMultipartUpload"})
  void aDeletionSucceedsWithoutTheRightToCleanUpUploads(String action) throws IOException {
    s3.objects.put("backup/manifest.json", random(1));
    s3.beginUpload("backup/part");
    s3.denied.add(action);

    files.deleteDirectory("backup");

    assertThat(s3.objects).isEmpty();
  }
}
