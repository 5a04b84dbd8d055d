package io.quorate.cli.bulk;

import io.quorate.proto.kv.BulkFormat;

/**
 * A record to import, with the number of its line.
 *
 * @param ttlMs 0 for no TTL
 */
record NumberedRecord(long line, byte[] key, byte[] value, long ttlMs) {
  /** Its size in a bulk write. */
  int bytes() {
    return BulkFormat.size(key, value, ttlMs);
  }
}
