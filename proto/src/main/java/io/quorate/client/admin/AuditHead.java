package io.quorate.client.admin;

/**
 * The head of an audit log: its last line, and the last pruned line.
 *
 * @param digest of the last line, SHA-256 in hex
 * @param pruned the last line that retention removed
 */
public record AuditHead(long sequence, String digest, Position pruned) {

  /** A line's sequence number and digest. */
  public record Position(long sequence, String digest) {}
}
