package io.quorate.cli;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/** Writes a private file under a temporary name, and renames it when it is complete. */
public final class WholeFile {
  private WholeFile() {}

  /** Writes the content of the file. */
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Writes a file, as FILE.partial until it is complete.
   *
   * @param file {@code -}: standard output
   */
  public static void write(Shell shell, Path file, Content content) throws IOException {
    if (Shell.isStream(file)) {
      content.writeTo(shell.data());
      return;
    }
    Path partial = file.resolveSibling(file.getFileName() + ".partial");
    try {
      begin(partial);
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
        content.writeTo(out);
      }
      complete(partial, file);
      shell.say("written to " + file);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /** Creates an empty temporary file. It replaces an older one, which others may have open. */
  public static void begin(Path partial) throws IOException {
    Files.deleteIfExists(partial);
    var _ = PrivateFiles.create(partial);
  }

  /**
   * Renames a temporary file. It takes the group and the mode of a file that it replaces, unless
   * that belongs to another user, who could have put it there to read the content.
   */
  public static void complete(Path partial, Path file) throws IOException {
    if (Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      PosixFileAttributes old =
          Files.readAttributes(file, PosixFileAttributes.class, NOFOLLOW_LINKS);
      PosixFileAttributeView view =
          Files.getFileAttributeView(partial, PosixFileAttributeView.class);
      if (old.owner().equals(view.getOwner())) {
        try {
          view.setGroup(old.group());
          view.setPermissions(old.permissions());
        } catch (FileSystemException e) {
          // The user is not in that group. The mode would open the file to another one.
        }
      }
    }
    Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
