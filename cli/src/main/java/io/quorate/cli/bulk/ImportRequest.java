package io.quorate.cli.bulk;

import io.quorate.proto.key.XxHash64;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/**
 * Records with distinct keys that are sent together.
 *
 * @param bytes their size in a bulk write
 */
record ImportRequest(List<NumberedRecord> records, int bytes) {
  /**
   * Identifies the request across runs: it is a hash of its line numbers and of the input.
   *
   * @param end the end of its window, whose checksum covers its lines
   */
  String name(InputPosition end) {
    ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES * (records.size() + 2));
    numbers.putLong(end.bytes()).putLong(end.crc32c());
    records.forEach(record -> numbers.putLong(record.line()));
    return HexFormat.of().toHexDigits(XxHash64.hash(numbers.array()));
  }
}
