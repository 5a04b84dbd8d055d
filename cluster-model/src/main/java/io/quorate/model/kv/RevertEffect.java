package io.quorate.model.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Limits;
import io.quorate.proto.queue.QueueName;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a revert or a restore in place does to one key. Their previews and jobs share the rule
 * {@link #of}.
 */
public enum RevertEffect {
  NONE,
  /** The key was deleted, and is written again. */
  UNDELETE,
  /** The key gets its earlier value. */
  OVERWRITE,
  /** The key was created later, or its earlier version would have expired by now. */
  DELETE,
  /** The key differs, but its earlier version can't be written. */
  SKIP;

  /** The name in the API for a key whose earlier state the kept versions don't show. */
  public static final String UNDECIDED = "undecided";

  /** A deadline that is written again moves by the time that the write takes. */
  private static final long SAME_DEADLINE_MS = 5_000;

  private static final Pattern LEASE_SUFFIX = Pattern.compile("/([1-9a-f][0-9a-f]{0,15})\\z");

  /**
   * Compares two versions of a key, each of which is null if the key was absent.
   *
   * @param onlyDeleted whether existing keys are not changed
   */
  public static RevertEffect of(
      @Nullable Entry earlier, @Nullable Entry current, boolean onlyDeleted) {
    if ((earlier != null && isLock(earlier))
        || (current != null && (onlyDeleted || mayHoldLock(current) || isSame(earlier, current)))) {
      return NONE;
    } else if (earlier != null && (isPlaceholder(earlier) || mayHoldLock(earlier))) {
      return SKIP;
    } else if (earlier == null || earlier.end().expiresInMs() == 0) {
      return current == null ? NONE : DELETE;
    }
    return current == null ? UNDELETE : OVERWRITE;
  }

  /** A key of etcd's recipes that has a value may as well register a service. */
  private static boolean isLock(Entry entry) {
    return mayHoldLock(entry) && (QueueName.isPlace(entry.key()) || entry.value().length == 0);
  }

  private static boolean mayHoldLock(Entry entry) {
    return mayHoldLock(entry.key(), entry.end().leaseId());
  }

  /**
   * Whether a key may be a place in the queue of a lock or an election, also of etcd's recipes,
   * which end it with the lease's id. No job changes one in a tenant that has clients, or a lock
   * could have two holders, or one that does not know of it.
   */
  public static boolean mayHoldLock(byte[] key, long leaseId) {
    if (leaseId == 0) {
      return false;
    }
    // A client of a migrated tenant may still use the id that etcd has issued.
    Matcher suffix = LEASE_SUFFIX.matcher(new String(key, ISO_8859_1));
    return QueueName.isPlace(key)
        || (suffix.find()
            && LeaseIds.anywhere(Long.parseUnsignedLong(suffix.group(1), 16))
                == LeaseIds.anywhere(leaseId));
  }

  /** A purged or unknown version has no value, and an impossible or past deadline. */
  private static boolean isPlaceholder(Entry entry) {
    long ttlMs = entry.end().expiresInMs();
    return entry.value().length == 0 && (ttlMs == 0 || ttlMs > 2 * Limits.MAX_TTL_MS);
  }

  private static boolean isSame(@Nullable Entry earlier, Entry current) {
    return earlier != null
        && earlier.end().leaseId() == current.end().leaseId()
        && earlier.end().hasTtl() == current.end().hasTtl()
        && Arrays.equals(earlier.value(), current.value())
        && (earlier.modRevision() == current.modRevision()
            || Math.abs(earlier.end().expiresInMs() - current.end().expiresInMs())
                <= SAME_DEADLINE_MS);
  }

  /** The name in the API. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
