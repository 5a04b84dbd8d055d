package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The API form of {@link GrantInfo}: verbs on a key prefix (empty: all keys), or on the range from
 * {@code start} (inclusive) to {@code end} (exclusive). The name of a lock or an election is
 * replaced by the prefix of its keys.
 */
public record KeyGrant(
    @Schema(values = {"read", "write"}) List<String> verbs,
    @JsonInclude(JsonInclude.Include.NON_NULL) byte @Nullable [] prefix,
    @JsonInclude(JsonInclude.Include.NON_NULL) byte @Nullable [] start,
    @JsonInclude(JsonInclude.Include.NON_NULL) byte @Nullable [] end,
    @Schema("The name of a lock, instead of the prefix of its keys; only in requests")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        byte @Nullable [] lock,
    @Schema("The name of an election, instead of the prefix of its keys; only in requests")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        byte @Nullable [] election) {
  private static final byte[] NO_BOUND = {};

  /** Requires a prefix or a range, so that a grant of all keys is always explicit. */
  @SuppressWarnings("NullAway") // NullAway misses that these array components are nullable
  public KeyGrant {
    verbs = Lists.copyOrEmpty(verbs);
    long choices =
        Stream.of(prefix != null, start != null || end != null, lock != null, election != null)
            .filter(isGiven -> isGiven)
            .count();
    if (choices != 1) {
      throw QuorateException.invalid(
          "a grant needs a 'prefix' (\"\" for all keys), or 'start' and 'end', or a 'lock', or an 'election'");
    }
    if (lock != null) {
      prefix = new QueueName(QueueName.Kind.LOCK, lock).prefix();
    } else if (election != null) {
      prefix = new QueueName(QueueName.Kind.ELECTION, election).prefix();
    }
    lock = null;
    election = null;
  }

  /** Creates a grant of a prefix or a range. */
  @SuppressWarnings("NullAway") // NullAway misses that these array components are nullable
  public KeyGrant(
      List<String> verbs,
      byte @Nullable [] prefix,
      byte @Nullable [] start,
      byte @Nullable [] end) {
    this(verbs, prefix, start, end, null, null);
  }

  /** Converts a grant to its API form. A range that equals a prefix is shown as that prefix. */
  @SuppressWarnings("NullAway") // NullAway misses that these array components are nullable
  public static KeyGrant of(GrantInfo grant) {
    List<String> verbs =
        Stream.of(grant.read() ? "read" : "", grant.write() ? "write" : "")
            .filter(verb -> !verb.isEmpty())
            .toList();
    return grant.isPrefix()
        ? new KeyGrant(verbs, grant.start(), null, null)
        : new KeyGrant(verbs, null, grant.start(), grant.end().length == 0 ? null : grant.end());
  }

  public GrantInfo info() {
    boolean read = verbs.contains("read");
    boolean write = verbs.contains("write");
    return prefix != null
        ? GrantInfo.ofPrefix(read, write, prefix)
        : new GrantInfo(
            read,
            write,
            Objects.requireNonNullElse(start, NO_BOUND),
            Objects.requireNonNullElse(end, NO_BOUND));
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
