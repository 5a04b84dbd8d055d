package io.quorate.storage.data.raft.jraft;

import io.quorate.proto.key.XxHash64;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Identifies the content of a snapshot's file by its size and a hash of both its ends. That is
 * enough, because each such file has a checksum of all its content at one end. A name is not
 * enough: replicas write different files under the same name.
 */
final class FileFingerprint {
  private static final int END_BYTES = 4 << 10;
  private static final Pattern FORMAT = Pattern.compile("\\d{1,19}-[0-9a-f]{1,16}");

  private FileFingerprint() {}

  static String of(Path file) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      long size = in.length();
      int length = (int) Math.min(size, END_BYTES);
      byte[] ends = new byte[2 * length];
      in.readFully(ends, 0, length);
      in.seek(size - length);
      in.readFully(ends, length, length);
      return size + "-" + Long.toHexString(XxHash64.hash(ends, 0, ends.length));
    }
  }

  static boolean isValid(String fingerprint) {
    return FORMAT.matcher(fingerprint).matches();
  }
}
