package io.quorate.proto.op;

import java.util.List;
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
    COUNTED,
    ROWS,
    NESTED
  }

  Kind kind();

  /** The result of a get. The entry is null if the key was absent. */
  record Got(@Nullable Entry entry) implements StepResult {
    @Override
    public Kind kind() {
      return Kind.GOT;
    }
  }

  /** The result of a put, an update or an append. */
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

  /**
   * The result of a range.
   *
   * @param count the keys in the range, before the limit and the filters
   * @param more whether the limit has left rows out
   */
  record Rows(long count, boolean more, List<Entry> entries) implements StepResult {
    @Override
    public Kind kind() {
      return Kind.ROWS;
    }
  }

  /** The result of a nested transaction, with one result for each step of the branch it took. */
  record Nested(boolean succeeded, List<StepResult> results) implements StepResult {
    @Override
    public Kind kind() {
      return Kind.NESTED;
    }
  }

  /** The bytes of the keys and values that it holds. */
  default long bytes() {
    return switch (kind()) {
      case GOT -> {
        Entry entry = ((Got) this).entry();
        yield entry == null ? 0 : entry.bytes();
      }
      case ROWS -> ((Rows) this).entries().stream().mapToLong(Entry::bytes).sum();
      case NESTED -> ((Nested) this).results().stream().mapToLong(StepResult::bytes).sum();
      case WRITTEN, DELETED, COUNTED -> 0;
    };
  }
}
