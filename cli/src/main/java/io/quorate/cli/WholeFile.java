package io.quorate.cli;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes a file under a temporary name, and renames it when it is complete. */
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
      content.writeTo(shell.out());
      return;
    }
    Path partial = file.resolveSibling(file.getFileName() + ".partial");
    try {
      PrivateFiles.touch(partial);
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
        content.writeTo(out);
      }
      Files.move(partial, file, StandardCopyOption.REPLACE_EXISTING);
      shell.say("written to " + file);
    } finally {
      Files.deleteIfExists(partial);
    }
  }
}
