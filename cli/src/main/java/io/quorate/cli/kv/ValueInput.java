package io.quorate.cli.kv;

import io.quorate.cli.Shell;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a value argument: {@code -} for standard input, {@code @file}, or literal text. */
final class ValueInput {
  private ValueInput() {}

  static byte[] read(Shell shell, String argument) throws IOException {
    if (argument.equals("-")) {
      return read(shell.in());
    }
    if (argument.startsWith("@")) {
      try (InputStream file = Files.newInputStream(Path.of(argument.substring(1)))) {
        return read(file);
      }
    }
    return argument.getBytes(StandardCharsets.UTF_8);
  }

  /** Reads only up to the value size limit, because the input may not fit in memory. */
  private static byte[] read(InputStream in) throws IOException {
    byte[] value = in.readNBytes(Limits.MAX_VALUE_BYTES + 1);
    if (value.length > Limits.MAX_VALUE_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error(
          "the value has more than " + Limits.MAX_VALUE_BYTES + " bytes");
    }
    return value;
  }
}
