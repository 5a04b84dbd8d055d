package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * What a group records about a write, besides its keys and values. It precedes the operation in
 * frames and in the log, and is no part of the operation's fingerprint. Each context but {@link
 * #NONE} needs the format level {@code AUTHORS}.
 *
 * <pre>
 * context = [13 (0 | 1 author) rules | 14 (copy) | 15 (kept versions)]
 * </pre>
 *
 * <p>The sender adds the rules, because it has the catalog. A group may serve without one.
 */
public record WriteContext(Kind kind, @Nullable Author author, VersionRules rules) {
  public static final WriteContext NONE = new WriteContext(Kind.NONE, null, VersionRules.NONE);
  public static final WriteContext COPY = new WriteContext(Kind.COPY, null, VersionRules.NONE);
  public static final WriteContext KEPT = new WriteContext(Kind.KEPT, null, VersionRules.NONE);

  // No operation begins with one of these.
  private static final int CHANGE_CODE = 13;
  private static final int COPY_CODE = 14;
  private static final int KEPT_CODE = 15;

  /** The kinds of context. */
  public enum Kind {
    /** The write records nothing. */
    NONE,
    /** The write gets the leader's time and the author, and keeps versions by the rules. */
    CHANGE,
    /** The write comes from a backup. Each row of its block has its own time and author. */
    COPY,
    /** As {@link #COPY}, but the keys of the block or range name kept versions of the shard. */
    KEPT
  }

  public static WriteContext change(@Nullable Author author, VersionRules rules) {
    return new WriteContext(Kind.CHANGE, author, rules);
  }

  /** Whether the rows of a block have times and authors. */
  public boolean isCopy() {
    return kind == Kind.COPY || kind == Kind.KEPT;
  }

  /** This context without what an operation has no use for. */
  public WriteContext narrowedTo(Operation operation) {
    Operation write = operation.plain();
    if (write instanceof Operation.GrantLease
        || write instanceof Operation.KeepLease
        || write instanceof Operation.Revise) {
      return NONE;
    } else if (rules.rules().isEmpty()) {
      return this;
    } else if (write instanceof Operation.Put put) {
      return change(author, rules.only(put.key()));
    }
    return write instanceof Operation.Delete delete
        ? change(author, rules.only(delete.key()))
        : this;
  }

  /** An upper bound of its encoded size. */
  public int bytes() {
    return kind == Kind.NONE ? 0 : 2 + (author == null ? 0 : author.bytes()) + rules.bytes();
  }

  public ByteWriter write(ByteWriter out) {
    return switch (kind) {
      case NONE -> out;
      case CHANGE ->
          rules.write(
              author == null ? out.u8(CHANGE_CODE).u8(0) : author.write(out.u8(CHANGE_CODE).u8(1)));
      case COPY -> out.u8(COPY_CODE);
      case KEPT -> out.u8(KEPT_CODE);
    };
  }

  /**
   * Reads the context of the operation that follows it.
   *
   * @throws MalformedException if it is not well-formed
   */
  public static WriteContext read(ByteReader in) {
    int code = in.peek();
    if (code < CHANGE_CODE || code > KEPT_CODE) {
      return NONE;
    } else if (in.u8() == CHANGE_CODE) {
      return change(in.flag() ? Author.read(in) : null, VersionRules.read(in));
    }
    return code == COPY_CODE ? COPY : KEPT;
  }
}
