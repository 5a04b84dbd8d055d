package io.quorate.proto.audit;

import io.quorate.internal.v1.AuditPosition;
import io.quorate.internal.v1.AuditRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows an audit log line by line and finds what was changed, left out or moved. A chain alone
 * can't show that all of it was written anew, nor that its end is missing: for that it is held
 * against positions that are known from elsewhere. For one thread.
 */
public final class AuditChain {
  private final List<AuditPosition> known;
  private @Nullable AuditPosition first;
  private @Nullable AuditPosition last;

  /** A log that isn't what it was, by the first line that shows it. */
  public static final class BrokenException extends Exception {
    public BrokenException(String message) {
      super(message);
    }
  }

  /**
   * A chain of which no line is seen yet.
   *
   * @param known positions that it must have, where it reaches that far
   */
  public AuditChain(List<AuditPosition> known) {
    this.known = List.copyOf(known);
  }

  /**
   * The next line, without its newline.
   *
   * @throws BrokenException when it does not follow the one before, or is not the one that is known
   */
  public void accept(byte[] line) throws BrokenException {
    AuditRecord record;
    try {
      record = AuditLine.read(line);
    } catch (IllegalArgumentException damaged) {
      throw new BrokenException(
          (last == null ? "the first line" : "the line after " + last.getSequence())
              + " is damaged: "
              + damaged.getMessage());
    }
    long sequence = record.getSequence();
    AuditPosition before = AuditLine.position(sequence - 1, record.getPrevious());
    if (last == null) {
      first = before;
      compare(before);
    } else if (last.getSequence() != before.getSequence()) {
      throw new BrokenException("line %s follows line %s".formatted(sequence, last.getSequence()));
    } else if (!last.equals(before)) {
      throw new BrokenException(
          "line %s was changed, or else line %s: the hash chain breaks between them"
              .formatted(last.getSequence(), sequence));
    }
    last = AuditLine.position(sequence, AuditLine.digest(line));
    compare(last);
  }

  private void compare(AuditPosition position) throws BrokenException {
    for (AuditPosition expected : known) {
      if (expected.getSequence() == position.getSequence() && !expected.equals(position)) {
        throw new BrokenException(
            "line %s has the digest %s, not %s: the log was rewritten"
                .formatted(
                    position.getSequence(),
                    AuditLine.hex(position.getDigest()),
                    AuditLine.hex(expected.getDigest())));
      }
    }
  }

  /**
   * Whether the lines reached all positions that are known, so that those were compared.
   *
   * @throws BrokenException when one lies outside
   */
  public void end() throws BrokenException {
    for (AuditPosition expected : known) {
      if (last == null || last.getSequence() < expected.getSequence()) {
        throw new BrokenException(
            "the log ends at line %s, before line %s"
                .formatted(last == null ? 0 : last.getSequence(), expected.getSequence()));
      }
      if (first != null && first.getSequence() > expected.getSequence()) {
        throw new BrokenException(
            "the log begins at line %s, so line %s can't be compared"
                .formatted(first.getSequence() + 1, expected.getSequence()));
      }
    }
  }

  /** The line before the first one that was seen, by what that says; null before any. */
  public @Nullable AuditPosition first() {
    return first;
  }

  /** The last line that was seen; null before any. */
  public @Nullable AuditPosition last() {
    return last;
  }
}
