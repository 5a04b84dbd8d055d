package io.quorate.cli.push;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.KeyValue;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RangeDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The differences between the desired keys and one scan of their prefix. It keeps no stored values.
 */
final class PushPlan {
  /** Leaves room for the comparison of the digest. */
  static final int MAX_TRANSACTION_BYTES = Limits.MAX_REQUEST_BYTES - 4 * Limits.MAX_KEY_BYTES;

  /** Well below the bytes that a transaction's ranges may read. */
  private static final int MAX_DIGESTED_BYTES = 4 << 20;

  /** Describes a changed value; null if values are not shown. */
  interface Differences {
    @Nullable String of(byte[] before, byte[] after);
  }

  private final DesiredKeys desired;
  private final boolean prunes;
  private final List<PushChange> changes = new ArrayList<>();

  /** The mod revisions of the stored keys that the push manages, whether they differ or not. */
  private final Map<ByteString, Long> revisions = new HashMap<>();

  private long others;
  private long unchanged;
  private long storedBytes;
  private boolean hasTimes;

  PushPlan(
      DesiredKeys desired, boolean prunes, Iterator<KeyValue> stored, Differences differences) {
    this.desired = desired;
    this.prunes = prunes;
    stored.forEachRemaining(row -> compare(row, differences));
    desired
        .values()
        .forEach((key, value) -> {
          if (!revisions.containsKey(key)) {
            changes.add(
                new PushChange(key.toByteArray(), value, 0, 0, differences.of(new byte[0], value)));
          }
        });
    // Deletions come last, so that an interrupted push loses no renamed file.
    changes.sort(
        Comparator.comparing(PushChange::isDeletion)
            .thenComparing(PushChange::key, Arrays::compareUnsigned));
  }

  private void compare(KeyValue row, Differences differences) {
    hasTimes |= row.modifiedAt().isPresent();
    ByteString key = ByteString.copyFrom(row.key());
    if (!manages(key, row)) {
      others++;
      return;
    }
    if (expires(row)) {
      throw CliException.conflict(
          RecordFormatter.text(row.key())
              + " has a lease or a TTL, which a push would remove; delete the key, or skip it with --exclude");
    }
    if (revisions.size() == DesiredKeys.MAX_KEYS) {
      throw DesiredKeys.tooMany();
    }
    revisions.put(key, row.modRevision());
    storedBytes += key.size() + row.requireValue().length;
    byte[] value = desired.values().get(key);
    if (Arrays.equals(value, row.value())) {
      unchanged++;
    } else {
      changes.add(
          new PushChange(
              row.key(),
              value,
              row.modRevision(),
              row.version(),
              differences.of(row.requireValue(), value == null ? new byte[0] : value)));
    }
  }

  private boolean manages(ByteString key, KeyValue row) {
    return desired.values().containsKey(key)
        || ((prunes || desired.isInList(row)) && !expires(row) && !desired.excludes(row));
  }

  private static boolean expires(KeyValue row) {
    return row.end().hasTtl() || row.end().leaseId() != 0;
  }

  /** Fails if a later scan shows that a managed key was written, created or deleted. */
  void requireCurrent(Iterator<KeyValue> stored) {
    Map<ByteString, Long> expected = new HashMap<>(revisions);
    stored.forEachRemaining(row -> {
      ByteString key = ByteString.copyFrom(row.key());
      if (manages(key, row) && !Objects.equals(expected.remove(key), row.modRevision())) {
        throw outdated(
            key,
            "written"
                + RecordFormatter.modification(
                    row.modifiedAt().orElse(null), row.modifiedBy().orElse(null)));
      }
    });
    if (!expected.isEmpty()) {
      throw outdated(expected.keySet().iterator().next(), "deleted or given an expiry");
    }
  }

  private static CliException outdated(ByteString key, String event) {
    return CliException.conflict(
        "since the preview, %s was %s; nothing was changed, so run the command again"
            .formatted(RecordFormatter.text(key.toByteArray()), event));
  }

  /**
   * The digest of the prefix, if the push manages all its keys and a transaction can compare them.
   */
  OptionalLong digest() {
    return prunes
            && others == 0
            && revisions.size() <= Limits.MAX_TXN_RANGE_KEYS
            && storedBytes <= MAX_DIGESTED_BYTES
        ? OptionalLong.of(
            revisions.entrySet().stream()
                .mapToLong(key -> RangeDigest.of(key.getKey().toByteArray(), key.getValue()))
                .sum())
        : OptionalLong.empty();
  }

  /** Cuts the changes into as few transactions as their order allows. */
  List<List<PushChange>> transactions(int mostChanges) {
    List<List<PushChange>> transactions = new ArrayList<>();
    List<PushChange> last = new ArrayList<>();
    long bytes = 0;
    for (PushChange change : changes) {
      int more = change.requestBytes();

      if (transactions.isEmpty()
          || last.size() == mostChanges
          || bytes + more > MAX_TRANSACTION_BYTES) {
        last = new ArrayList<>();
        transactions.add(last);
        bytes = 0;
      }
      last.add(change);
      bytes += more;
    }
    return transactions;
  }

  DesiredKeys desired() {
    return desired;
  }

  List<PushChange> changes() {
    return Collections.unmodifiableList(changes);
  }

  long deletions() {
    return changes.stream().filter(PushChange::isDeletion).count();
  }

  /** The number of stored keys that the push manages. */
  int managed() {
    return revisions.size();
  }

  /** The number of stored keys that have no file, and stay. */
  long others() {
    return others;
  }

  long unchanged() {
    return unchanged;
  }

  /** Whether a stored key has the time of its last write. */
  boolean hasTimes() {
    return hasTimes;
  }
}
