package io.quorate.cli.push;

import com.google.protobuf.ByteString;
import io.quorate.cli.ExpectedError;
import io.quorate.client.Browse;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.proto.error.ErrorCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds the time to which a revert must return to undo a push. Unlike a position, a time also
 * selects kept versions.
 */
record PushUndo(QuorateClient client, PushPlan plan) {
  /** A revert by time can reach a state that is this much older. */
  private static final long RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * Keeps the writes that preceded the command out of its undo. The preview has usually taken long
   * enough.
   */
  void separateFromEarlierWrites(long startNanos) throws InterruptedException {
    if (plan.hasTimes()) {
      TimeUnit.NANOSECONDS.sleep(startNanos + RESOLUTION_NANOS - System.nanoTime());
    }
  }

  /**
   * Returns the last millisecond before the first transaction, in which each group has its own
   * time. It is empty if the cluster records no times, or if one of the keys has changed again.
   */
  Optional<Instant> timeBefore(List<PushChange> first) {
    Map<ByteString, Long> versions = new HashMap<>();
    first.stream()
        .filter(change -> !change.isDeletion())
        .forEach(change -> versions.put(ByteString.copyFrom(change.key()), change.version() + 1));
    List<Instant> times = new ArrayList<>();
    client.kv().scan(plan.desired().range().withKeysOnly(true)).stream()
        .filter(row -> Objects.equals(versions.get(ByteString.copyFrom(row.key())), row.version()))
        .limit(versions.size())
        .forEach(row -> row.modifiedAt().ifPresent(times::add));
    if (plan.hasTimes()) {
      first.stream()
          .filter(PushChange::isDeletion)
          .forEach(change -> deletedAt(change).ifPresent(times::add));
    }
    return times.size() == first.size()
        ? Optional.of(Collections.min(times).minusMillis(1))
        : Optional.empty();
  }

  private Optional<Instant> deletedAt(PushChange change) {
    List<Browse.HistoryEntry> newest = client.browse().history(change.key()).limit(2).toList();
    return newest.size() == 2 && newest.get(1).revision() == change.revision()
        ? Optional.ofNullable(newest.get(0).time())
        : Optional.empty();
  }

  /**
   * Whether a changed key keeps no earlier version. It is false for a user who may not list the
   * rules.
   */
  boolean lacksVersionRule() {
    return ExpectedError.emptyIf(
            ErrorCode.PERMISSION_DENIED,
            () -> client.admin().versionRules(client.auth().whoami().tenant()))
        .filter(rules ->
            plan.changes().stream().anyMatch(change -> keptVersions(rules, change.key()) < 2))
        .isPresent();
  }

  private static int keptVersions(List<VersionRuleInfo> rules, byte[] key) {
    return rules.stream()
        .filter(rule ->
            Arrays.equals(
                rule.prefix(),
                0,
                rule.prefix().length,
                key,
                0,
                Math.min(key.length, rule.prefix().length)))
        .max(Comparator.comparingInt(rule -> rule.prefix().length))
        .map(VersionRuleInfo::versions)
        .orElse(0);
  }
}
