package io.quorate.cli.etcd.migrate;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.cli.CliException;
import io.quorate.cli.FileLocks;
import io.quorate.cli.PrivateFiles;
import io.quorate.proto.admin.ApiJson;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** The state file of a migration. One command at a time has it open. */
final class MigrationFile implements AutoCloseable {
  private final Path path;
  private final FileChannel lock;

  MigrationFile(Path path) throws IOException {
    this.path = path;
    // The state file itself is replaced by each save, so it can't carry the lock.
    lock =
        FileChannel.open(
            Path.of(path + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!FileLocks.tryLock(lock)) {
      lock.close();
      throw CliException.conflict("another command is using " + path + "; stop it first");
    }
  }

  Path path() {
    return path;
  }

  Optional<MigrationState> load() throws IOException {
    if (!Files.exists(path)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          Optional.ofNullable(ApiJson.MAPPER.readValue(path.toFile(), MigrationState.class))
              .orElseThrow(this::invalid));
    } catch (JsonProcessingException | CharConversionException e) {
      throw invalid();
    }
  }

  private CliException invalid() {
    return CliException.conflict(
        path + " is not a state file of this command; name another file with --state");
  }

  void save(MigrationState checkpoint) {
    try {
      PrivateFiles.write(path, ApiJson.MAPPER.writeValueAsString(checkpoint) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Also syncs the directory, so that the step is still known after a power failure. */
  void saveDurably(MigrationState checkpoint) {
    save(checkpoint);
    try (FileChannel directory = FileChannel.open(path.toAbsolutePath().getParent())) {
      directory.force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void delete() throws IOException {
    Files.delete(path);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
