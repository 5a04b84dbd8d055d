package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.quorate.etcd.v3.KeyPermission;
import io.quorate.proto.key.KeyPrefix;
import java.util.Comparator;

/** The keys that are migrated; all of them for an empty prefix. */
record Prefix(ByteString bytes) {
  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  private static final int MAX_SHOWN_BYTES = 200;

  static Prefix of(String text) {
    return new Prefix(ByteString.copyFromUtf8(text));
  }

  /** A key for messages. */
  static String show(ByteString key) {
    return TextFormat.escapeBytes(key.substring(0, Math.min(key.size(), MAX_SHOWN_BYTES)));
  }

  static ByteString after(ByteString key) {
    return key.concat(Source.ZERO);
  }

  boolean has(ByteString key) {
    return key.startsWith(bytes);
  }

  ByteString start() {
    return bytes.isEmpty() ? Source.ZERO : bytes;
  }

  /** The end of the range, in etcd's notation. */
  ByteString end() {
    return bytes.isEmpty() ? Source.ZERO : ByteString.copyFrom(KeyPrefix.end(bytes.toByteArray()));
  }

  boolean overlaps(KeyPermission range) {
    return isBefore(range.getKey(), end()) && isBefore(start(), endOf(range));
  }

  boolean contains(KeyPermission range) {
    ByteString rangeEnd = endOf(range);
    return has(range.getKey())
        && (bytes.isEmpty()
            || (!rangeEnd.equals(Source.ZERO) && ORDER.compare(rangeEnd, end()) <= 0));
  }

  private static ByteString endOf(KeyPermission range) {
    return range.getRangeEnd().isEmpty() ? after(range.getKey()) : range.getRangeEnd();
  }

  private static boolean isBefore(ByteString key, ByteString end) {
    return end.equals(Source.ZERO) || ORDER.compare(key, end) < 0;
  }
}
