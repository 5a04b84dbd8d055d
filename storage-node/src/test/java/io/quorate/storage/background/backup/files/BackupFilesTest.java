package io.quorate.storage.background.backup.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of {@link BackupFiles}, which both backends must meet. */
class BackupFilesTest {
  abstract static class Contract {
    BackupFiles files;

    void write(String directory, String name, int bytes) throws IOException {
      try (NewFile file = files.create(directory, name)) {
        file.write(new byte[bytes]);
        file.commit();
      }
    }

    @Test
    void pagesListEachNameOfOneDirectoryOnceInAscendingOrder() throws IOException {
      for (String name : List.of("d", "a", "e", "c", "b")) {
        write("changes.c1.g1", name, 1);
      }
      write("changes.c1.g10", "f", 1);

      assertThat(files.list("changes.c1.g1", "", 2)).containsExactly("a", "b");
      assertThat(files.list("changes.c1.g1", "b", 2)).containsExactly("c", "d");
      assertThat(files.list("changes.c1.g1", "d", 2)).containsExactly("e");
      assertThat(files.list("changes.c1.g1", "e", 2)).isEmpty();
    }

    @Test
    void aPageMayStartAfterANameThatNoFileHas() throws IOException {
      write("changes", "010-a", 1);
      write("changes", "020-a", 1);

      assertThat(files.list("changes", "020", Integer.MAX_VALUE)).containsExactly("020-a");
    }

    @Test
    void deletingUncommittedFilesKeepsTheCommittedOnes() throws IOException {
      write("changes", "committed", 1);
      try (NewFile unfinished = files.create("changes", "unfinished")) {
        // More than one part of an upload.
        unfinished.write(new byte[17 << 20]);

        files.deleteUncommitted("changes");

        assertThat(files.list("changes", "", 10)).containsExactly("committed");
        assertThatThrownBy(unfinished::commit).isInstanceOf(IOException.class);
      }
    }

    @Test
    void aMissingDirectoryHasAnEmptyPage() throws IOException {
      assertThat(files.list("absent", "", 10)).isEmpty();
    }

    @Test
    void aFileHasItsSizeAndAMissingOneHasNone() throws IOException {
      write("backup", "part", 1_234);

      assertThat(files.size("backup", "part")).isEqualTo(1_234);
      assertThatThrownBy(() -> files.size("backup", "other"))
          .isInstanceOf(NoSuchFileException.class);
      assertThatThrownBy(() -> files.size("absent", "part"))
          .isInstanceOf(NoSuchFileException.class);
    }
  }

  @Nested
  class InADirectory extends Contract {
    @TempDir Path root;

    @BeforeEach
    void open() {
      files = new DirectoryFiles(root);
    }

    @Test
    void aMissingRootIsNotAnEmptyStore() {
      BackupFiles unmounted = new DirectoryFiles(root.resolve("absent"));

      assertThatThrownBy(() -> unmounted.list("changes", "", 10))
          .isInstanceOf(NoSuchFileException.class);
    }
  }

  @Nested
  class InS3 extends Contract {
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
    void open() {
      S3Server.setCredentials("");
      files = new S3Files(server.bucket(UUID.randomUUID().toString()));
    }
  }
}
