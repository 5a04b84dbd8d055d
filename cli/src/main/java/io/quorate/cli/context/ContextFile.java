package io.quorate.cli.context;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.FileErrors;
import io.quorate.cli.PrivateFiles;
import io.quorate.proto.admin.ApiJson;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * {@code contexts.json}: saved sessions with their tokens, readable by the owner only.
 *
 * <p>Concurrent commands may each refresh tokens. An update therefore locks {@code contexts.lock},
 * rereads the file, and replaces it atomically. Thread-safe.
 */
final class ContextFile {
  private final Path file;

  ContextFile(Path directory) {
    this.file = directory.resolve("contexts.json");
  }

  Contexts read() {
    if (!Files.exists(file)) {
      return Contexts.NONE;
    }
    try {
      return Objects.requireNonNullElse(
          ApiJson.MAPPER.readValue(file.toFile(), Contexts.class), Contexts.NONE);
    } catch (JsonProcessingException | CharConversionException e) {
      throw new CliException(
          ExitCode.ERROR, file + " is damaged; delete it and sign in again (quorate login)", e);
    } catch (IOException e) {
      throw new UncheckedIOException("can't read " + FileErrors.text(e), e);
    }
  }

  /** Applies {@code change} to the stored contexts, under an inter-process lock. */
  synchronized Contexts update(UnaryOperator<Contexts> change) {
    try {
      Files.createDirectories(file.getParent());
      Path lockFile = file.resolveSibling("contexts.lock");
      PrivateFiles.touch(lockFile);
      try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.WRITE);
          FileLock lock = channel.lock()) {
        Contexts before = read();
        Contexts after = change.apply(before);
        if (lock.isValid() && !after.equals(before)) {
          PrivateFiles.write(
              file,
              ApiJson.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(after) + "\n");
        }
        return after;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("can't write " + FileErrors.text(e), e);
    }
  }
}
