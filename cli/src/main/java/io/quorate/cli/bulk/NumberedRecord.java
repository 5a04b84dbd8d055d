package io.quorate.cli.bulk;

import io.quorate.proto.op.BulkFormat;

/**
 * A record to import, with the number of its line.
 *
 * @param ttlMs 0 for no TTL
 * @param bytes its size in a bulk write; to compute it later would miss the CPU's cache
 */
record NumberedRecord(long line, byte[] key, byte[] value, long ttlMs, int bytes) {
  NumberedRecord(long line, byte[] key, byte[] value, long ttlMs) {
    this(line, key, value, ttlMs, BulkFormat.size(key, value, ttlMs));
  }
}
