package io.quorate.storage.background.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.files.S3Server;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.config.BackupConfig.Addressing;
import io.quorate.storage.platform.config.BackupConfig.S3Bucket;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** A backup store in a bucket. */
final class S3BackupStoreTest extends BackupStoreTest {
  private static S3Server server;

  @BeforeAll
  static void start(@TempDir Path home) {
    server = new S3Server(home);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void open(TestInfo test) {
    String prefix = test.getDisplayName().replaceAll("[^a-zA-Z]", "");
    directory = server.objects().resolve(prefix);
    S3Server.setCredentials("");
    store = store(server.bucket(prefix));
  }

  @Test
  @SlowTest
  @Tag(Suite.BACKUP)
  void largeFilesAreUploadedInParts() throws IOException {
    byte[] content = new byte[(33 << 20) + 5];
    new Random(2).nextBytes(content);
    try (var out = store.files().create(ID, "a.qsnap")) {
      for (int at = 0; at < content.length; at += 1 << 20) {
        out.write(content, at, Math.min(1 << 20, content.length - at));
      }
      assertThat(store.files().list(ID)).isEmpty();
      out.commit();
    }
    try (var in = store.files().open(ID, "a.qsnap")) {
      assertThat(Channels.newInputStream(in).readAllBytes()).isEqualTo(content);
      ByteBuffer end = ByteBuffer.allocate(10);
      assertThat(in.position(content.length - 3).read(end)).isEqualTo(3);
      assertThat(end.get(2)).isEqualTo(content[content.length - 1]);
    }

    try (BackupFile abandoned = store.create(ID, "b.qsnap")) {
      abandoned.write(content);
    }
    assertThat(store.files().list(ID)).containsExactly("a.qsnap");
  }

  @Test
  void whatCanNotBeReachedSaysWhy() {
    S3Bucket bucket = server.bucket("x");
    BackupStore absent =
        store(
            new S3Bucket(
                "absent", "", "us-east-1", bucket.endpoint(), Optional.empty(), Addressing.AUTO));
    assertThat(failure(absent::list)).isEqualTo(ErrorCode.BACKUP_STORE_NOT_FOUND);
    BackupStore unreachable =
        store(
            new S3Bucket(
                "backups",
                "",
                "us-east-1",
                Optional.of(URI.create("http://127.0.0.1:1")),
                Optional.empty(),
                Addressing.AUTO));
    assertThat(failure(unreachable::list)).isEqualTo(ErrorCode.BACKUP_STORE_FAILED);
    S3Server.setCredentials("wrong");
    assertThat(failure(store(bucket)::list)).isEqualTo(ErrorCode.BACKUP_STORE_DENIED);
  }

  private static BackupStore store(S3Bucket bucket) {
    return new BackupStore(new BackupConfig(Optional.empty(), Optional.of(bucket), TestKeys.KEY));
  }
}
