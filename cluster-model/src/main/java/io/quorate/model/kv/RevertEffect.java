package io.quorate.model.kv;

import io.quorate.proto.op.Entry;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a revert or a restore in place does to one key. A revert's preview and job share the rule
 * {@link #of}.
 */
public enum RevertEffect {
  NONE,
  /** The key was deleted, and is written again. */
  UNDELETE,
  /** The key gets its earlier value. */
  OVERWRITE,
  /** The key was created later, and is deleted. */
  DELETE,
  /**
   * The key differs, but a live client holds it by a lease, or its earlier version was temporary.
   */
  SKIP;

  /** The name in the API for a key whose earlier state the kept versions don't show. */
  public static final String UNDECIDED = "undecided";

  /**
   * Compares two versions of a key, each of which is null if the key was absent.
   *
   * @param onlyDeleted whether existing keys are not changed
   */
  public static RevertEffect of(
      @Nullable Entry earlier, @Nullable Entry current, boolean onlyDeleted) {
    if (current == null) {
      return earlier == null ? NONE : isPermanent(earlier) ? UNDELETE : SKIP;
    } else if (onlyDeleted || (earlier != null && isSame(earlier, current))) {
      return NONE;
    } else if (current.end().leaseId() != 0) {
      return SKIP;
    }
    return earlier == null ? DELETE : isPermanent(earlier) ? OVERWRITE : SKIP;
  }

  private static boolean isSame(Entry earlier, Entry current) {
    return earlier.modRevision() == current.modRevision()
        || (isPermanent(earlier)
            && isPermanent(current)
            && Arrays.equals(earlier.value(), current.value()));
  }

  private static boolean isPermanent(Entry entry) {
    return entry.end().equals(Entry.End.NEVER);
  }

  /** The name in the API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
