package io.quorate.cli.bulk;

/**
 * A place between two lines of an input, and what came before it.
 *
 * @param crc32c over all bytes before it: the fingerprint by which a later run knows that it reads
 *     the same input
 * @param rejected how many lines before it were rejected
 */
record InputPosition(long lines, long bytes, int crc32c, long rejected) {
  static final InputPosition START = new InputPosition(0, 0, 0, 0);

  InputPosition withRejected(long count) {
    return new InputPosition(lines, bytes, crc32c, count);
  }
}
