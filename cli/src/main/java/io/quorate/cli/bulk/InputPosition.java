package io.quorate.cli.bulk;

/**
 * A position between two lines of an input.
 *
 * @param crc32c the checksum of all preceding bytes, with which a later run verifies its input
 * @param rejected the number of preceding lines that were rejected
 */
record InputPosition(long lines, long bytes, int crc32c, long rejected) {
  static final InputPosition START = new InputPosition(0, 0, 0, 0);

  InputPosition withRejected(long count) {
    return new InputPosition(lines, bytes, crc32c, count);
  }
}
