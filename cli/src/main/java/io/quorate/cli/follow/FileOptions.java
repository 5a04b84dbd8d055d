package io.quorate.cli.follow;

import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How a pull writes files. */
final class FileOptions {
  @Option(
      names = "--overwrite",
      description = "Replace files that no pull has written, if a key has their name.")
  boolean overwrites;

  /** Null to keep a file's mode. */
  @Nullable Set<PosixFilePermission> mode;

  @Option(
      names = "--mode",
      paramLabel = "OCTAL",
      converter = Octal.class,
      description =
          "The mode of all files, such as 644 (default: a file keeps its mode, and a new one has 600).")
  void mode(@Nullable String symbolic) {
    mode = symbolic == null ? null : PosixFilePermissions.fromString(symbolic);
  }

  /** Converts 640 to rw-r-----. The owner must be able to read a file, to compare it. */
  static final class Octal implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (!text.matches("0?[4-7][0-7]{2}")) {
        throw new TypeConversionException(text + " is not a mode between 400 and 777");
      }
      int bits = Integer.parseInt(text, 8);
      StringBuilder symbolic = new StringBuilder();
      for (int bit = 8; bit >= 0; bit--) {
        symbolic.append((bits & (1 << bit)) == 0 ? '-' : "xwr".charAt(bit % 3));
      }
      return symbolic.toString();
    }
  }
}
