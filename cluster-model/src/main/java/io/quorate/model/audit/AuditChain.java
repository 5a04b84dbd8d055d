package io.quorate.model.audit;

import io.quorate.internal.v1.AuditPosition;
import io.quorate.internal.v1.AuditRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the hash chain of an audit log, and detects modified, missing or reordered lines. The
 * chain alone can't reveal a complete rewrite or a truncated end, so it is also compared with known
 * positions that were stored elsewhere. Not thread-safe.
 */
public final class AuditChain {
  private final List<AuditPosition> known;
  private @Nullable AuditPosition first;
  private @Nullable AuditPosition last;

  /** The log was modified. The message names the first line that shows it. */
  public static final class BrokenException extends Exception {
    public BrokenException(String message) {
      super(message);
    }
  }

  /**
   * Creates a verifier that has seen no line yet.
   *
   * @param known positions that the log must match when it reaches them
   */
  public AuditChain(List<AuditPosition> known) {
    this.known = List.copyOf(known);
  }

  /**
   * Verifies the next line, given without its newline.
   *
   * @throws BrokenException if it does not follow the previous line, or differs from a known
   *     position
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
   * Checks that the lines covered all known positions, so that each was compared.
   *
   * @throws BrokenException if a position is outside the lines seen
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

  /** The position before the first line seen, according to that line; null before any line. */
  public @Nullable AuditPosition first() {
    return first;
  }

  /** The last line that was seen; null before any. */
  public @Nullable AuditPosition last() {
    return last;
  }
}
