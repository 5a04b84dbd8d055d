package io.quorate.cli;

import io.quorate.proto.file.TextFile;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes files atomically, by default with mode 0600. A reader sees the old content or the new,
 * also after a crash.
 */
public final class PrivateFiles {
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private static final FileAttribute<Set<PosixFilePermission>> READABLE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--"));

  private PrivateFiles() {}

  public static void write(Path file, String content) throws IOException {
    replace(temporary(file, content, OWNER_ONLY), file);
  }

  /** Atomically replaces a world-readable file. */
  public static void publish(Path file, String content) throws IOException {
    replace(temporary(file, content, READABLE), file);
  }

  /** Replaces a private key and its certificate, or neither when the disk is full. */
  public static void writePair(Path keyFile, String key, Path certificateFile, String certificate)
      throws IOException {
    Path newKey = temporary(keyFile, key, OWNER_ONLY);
    try {
      publish(certificateFile, certificate);
      replace(newKey, keyFile);
    } finally {
      Files.deleteIfExists(newKey);
    }
  }

  private static void replace(Path temporary, Path file) throws IOException {
    try {
      Files.move(
          temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Writes and syncs a temporary file next to {@code file}; deletes it on failure. */
  private static Path temporary(
      Path file, String content, FileAttribute<Set<PosixFilePermission>> permissions)
      throws IOException {
    Path temporary =
        file.resolveSibling(file.getFileName() + ".tmp" + ProcessHandle.current().pid());
    Files.deleteIfExists(temporary);
    // Set the mode at creation, so that other users can never open a private file.
    Files.createFile(temporary, permissions);
    try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
      out.write(content.getBytes(StandardCharsets.UTF_8));
      out.getFD().sync();
    } catch (IOException e) {
      Files.delete(temporary);
      throw e;
    }
    return temporary;
  }

  /** Reads a password or an API key from the first line of a file. */
  public static String readSecret(Path file) throws IOException {
    return firstLine(TextFile.read(file));
  }

  public static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  /** Creates an empty file with mode 0600, and fails if it exists. */
  public static Path create(Path file) throws IOException {
    return Files.createFile(file, OWNER_ONLY);
  }

  /** Creates an empty file with mode 0600, unless it exists. */
  public static void touch(Path file) throws IOException {
    try {
      Files.createFile(file, OWNER_ONLY);
    } catch (FileAlreadyExistsException e) {
      // An existing file is left unchanged.
    }
  }

  /** Creates a missing directory for secrets so that {@code git add .} in a checkout skips it. */
  public static void createIgnoredByGit(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      Files.writeString(Files.createDirectories(directory).resolve(".gitignore"), "*\n");
    }
  }
}
