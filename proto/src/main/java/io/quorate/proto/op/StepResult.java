package io.quorate.proto.op;

import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link TxnStep}. Records that a transaction wrote have its revision as their mod
 * revision.
 */
public sealed interface StepResult {
  /** The variants, for exhaustive switches. */
  enum Kind {
    GOT,
    WRITTEN,
    DELETED,
    COUNTED
  }

  Kind kind();

  /** The result of a get. The entry is null if the key was absent. */
  record Got(@Nullable Entry entry) implements StepResult {
    @Override
    public Kind kind() {
      return Kind.GOT;
    }
  }

  /** The result of a put or an append. */
  record Written(long createRevision, long version) implements StepResult {
    @Override
    public Kind kind() {
      return Kind.WRITTEN;
    }
  }

  /** The result of a delete or a range delete: the number of deleted keys. */
  record Deleted(long count) implements StepResult {
    @Override
    public Kind kind() {
      return Kind.DELETED;
    }
  }

  /** The result of an increment: the counter's new value. */
  record Counted(long value, long createRevision, long version) implements StepResult {
    @Override
    public Kind kind() {
      return Kind.COUNTED;
    }
  }
}
