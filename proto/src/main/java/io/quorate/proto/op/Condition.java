package io.quorate.proto.op;

import io.quorate.proto.bytes.RecordText;

/** A write's precondition on the key's current record, in the forms of RFC 9110 §13. */
public sealed interface Condition {
  /** The variants, for exhaustive switches. */
  enum Kind {
    ALWAYS,
    ABSENT,
    EXISTS,
    REVISIONS
  }

  Kind kind();

  /** No condition. */
  record Always() implements Condition {
    @Override
    public Kind kind() {
      return Kind.ALWAYS;
    }
  }

  /** {@code If-None-Match: *}: the key must be absent. */
  record Absent() implements Condition {
    @Override
    public Kind kind() {
      return Kind.ABSENT;
    }
  }

  /** {@code If-Match: *}: the key must exist. */
  record Exists() implements Condition {
    @Override
    public Kind kind() {
      return Kind.EXISTS;
    }
  }

  /** {@code If-Match: "41", "42"}: the record's mod revision must be one of these. */
  record Revisions(long[] revisions) implements Condition {
    public Revisions {
      if (revisions.length == 0 || revisions.length > Limits.MAX_CONDITION_REVISIONS) {
        throw new IllegalArgumentException(
            "1 to " + Limits.MAX_CONDITION_REVISIONS + " revisions, not " + revisions.length);
      }
      revisions = revisions.clone();
    }

    private boolean contains(long modRevision) {
      for (long revision : revisions) {
        if (revision == modRevision) {
          return true;
        }
      }
      return false;
    }

    @Override
    public Kind kind() {
      return Kind.REVISIONS;
    }

    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  Condition ALWAYS = new Always();
  Condition ABSENT = new Absent();
  Condition EXISTS = new Exists();

  /**
   * Whether the condition holds.
   *
   * @param modRevision the current record's mod revision, or 0 if the key is absent
   */
  static boolean holds(Condition condition, long modRevision) {
    return switch (condition.kind()) {
      case ALWAYS -> true;
      case ABSENT -> modRevision == 0;
      case EXISTS -> modRevision != 0;
      case REVISIONS -> modRevision != 0 && ((Revisions) condition).contains(modRevision);
    };
  }
}
