package io.quorate.cli.push;

import io.quorate.client.ByteSink;
import io.quorate.client.JsonBytes;
import org.jspecify.annotations.Nullable;

/**
 * One write of a push.
 *
 * @param value null for a deletion
 * @param revision the key's mod revision in the preview; 0 if it was absent
 * @param version the key's version in the preview; 0 if it was absent
 * @param diff the changed lines; null if they are not shown
 */
record PushChange(
    byte[] key, byte @Nullable [] value, long revision, long version, @Nullable String diff) {
  /** The JSON of a comparison and an operation, without the key and the value. */
  private static final int OVERHEAD_BYTES = 128;

  boolean isDeletion() {
    return value == null;
  }

  String action() {
    return isDeletion() ? "delete" : revision == 0 ? "create" : "update";
  }

  /** An upper bound of what it adds to a transaction's request. */
  int requestBytes() {
    return OVERHEAD_BYTES + 2 * jsonBytes(key) + (value == null ? 0 : jsonBytes(value));
  }

  private static int jsonBytes(byte[] bytes) {
    ByteSink json = new ByteSink(bytes.length + 2);
    JsonBytes.write(json, bytes);
    return json.size();
  }
}
