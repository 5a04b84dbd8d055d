package io.quorate.system.fault.recovery;

import io.quorate.proto.error.ErrorCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Collects what one sequence observed, and judges it: a success equals the history at its stated
 * instant, a failure is a typed error, no number repeats, and no needed backup is lost. Claims are
 * judged at the end, when the writes that were in flight are recorded. Does no I/O; thread-safe.
 */
final class RecoveryJudge {
  /** How far before a requested time the time that an operation reaches may be. */
  static final long PRECISION_MS = 1_000;

  private static final Pattern TORN_WARNING = Pattern.compile("may have torn.*\\bdefault\\b");

  /** The kinds of success, each with the number that a sequence needs to mean anything. */
  enum Success {
    WRITE(100),
    TRANSFER(20),
    LOCK(4),
    BACKUP(2),
    SCHEDULED_BACKUP(0),
    RESTORE(1),
    RESTORE_AT(1),
    RESTORE_IN_PLACE(0),
    RESTORE_CLUSTER(0),
    REVERT(0),
    SCAN_BEFORE(1),
    SNAPSHOT_SCAN(0);

    final int needed;

    Success(int needed) {
      this.needed = needed;
    }
  }

  /** A backup that the cluster lists, with what its files hold. */
  record Listed(String id, boolean isScheduled, Claim content) {}

  private record Listing(List<Listed> backups, Set<String> manualBackups) {}

  private final TenantHistory history;
  private final IssuedNumbers numbers = new IssuedNumbers();
  private final List<Claim> claims = new ArrayList<>();
  private final List<Listing> listings = new ArrayList<>();
  private final Set<String> manualBackups = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private final Map<Success, Integer> successes = new TreeMap<>();
  private final Map<String, Integer> errors = new TreeMap<>();

  /** Judges the cluster with this history; its clones have others. */
  RecoveryJudge(TenantHistory history) {
    this.history = history;
  }

  IssuedNumbers numbers() {
    return numbers;
  }

  synchronized void succeeded(Success kind) {
    successes.merge(kind, 1, Integer::sum);
  }

  synchronized void succeeded(Success kind, Claim claim) {
    succeeded(kind);
    claims.add(claim);
  }

  /** Records a state that a read returned or that the cluster must have now. */
  synchronized void observed(Claim claim) {
    claims.add(claim);
  }

  /**
   * Records the state after a quorum recovery. Only transfers ran in the period in which the
   * survivor was lost, so each key has a value of that period. The accounts must have their earlier
   * total, unless a job of the recovery warns about the tenant.
   *
   * @param before the state at the start of the period
   */
  synchronized void recovered(
      Map<String, String> before,
      Map<String, String> state,
      long fromMs,
      long toMs,
      List<String> warnings) {
    Set<String> keys = new HashSet<>(ChainWriter.KEYS);
    keys.addAll(state.keySet());
    keys.addAll(before.keySet());
    for (String key : keys) {
      Set<String> others = new HashSet<>(keys);
      others.remove(key);
      claims.add(
          new Claim("the recovered key " + key, List.of(history), state, fromMs, toMs, others));
    }
    boolean isNamed = warnings.stream().anyMatch(warning -> TORN_WARNING.matcher(warning).find());
    if (total(state) != total(before) && !isNamed) {
      violations.add(
          "the recovery has torn a transfer without a warning: the total is %s, and was %s; warnings: %s"
              .formatted(total(state), total(before), warnings));
    }
  }

  private static long total(Map<String, String> state) {
    return ChainWriter.ACCOUNTS.stream()
        .mapToLong(key -> Long.parseLong(state.getOrDefault(key, "0")))
        .sum();
  }

  /** An operation stated the instant that it reached, which must be in a period. */
  synchronized void reached(String what, long statedMs, long earliestMs, long latestMs) {
    if (statedMs < earliestMs - Claim.ROUNDING_MS || statedMs > latestMs + Claim.ROUNDING_MS) {
      violations.add(
          "%s reached %s, which is not between %s and %s"
              .formatted(
                  what,
                  Instant.ofEpochMilli(statedMs),
                  Instant.ofEpochMilli(earliestMs),
                  Instant.ofEpochMilli(latestMs)));
    }
  }

  /** A request failed with this code; empty if the response had none. */
  synchronized void rejected(String what, String code, String detail) {
    errors.merge(code, 1, Integer::sum);
    boolean isTyped =
        Arrays.stream(ErrorCode.values())
            .anyMatch(known -> known != ErrorCode.INTERNAL && known.code().equals(code));
    if (!isTyped) {
      violations.add("%s failed without a typed error: %s %s".formatted(what, code, detail));
    }
  }

  /** A job failed. Its error must begin with a code and a colon. */
  synchronized void jobFailed(String what, String error) {
    rejected(what, error.split(":", 2)[0], error);
  }

  /** A requested backup succeeded. No retention applies to it, so it must stay. */
  synchronized void backedUp(String id) {
    succeeded(Success.BACKUP);
    if (!manualBackups.add(id)) {
      violations.add("the backup id " + id + " was issued twice");
    }
  }

  /** Records all backups of the store at one time. */
  synchronized void listed(List<Listed> backups) {
    listings.add(new Listing(List.copyOf(backups), Set.copyOf(manualBackups)));
    backups.forEach(backup -> claims.add(backup.content()));
    if (backups.stream().anyMatch(Listed::isScheduled)) {
      succeeded(Success.SCHEDULED_BACKUP);
    }
  }

  /** Records a wrong result that needs no history to be seen. */
  synchronized void violated(String violation) {
    violations.add(violation);
  }

  /** All wrong results so far. */
  synchronized List<String> violations() {
    List<String> all = new ArrayList<>(violations);
    all.addAll(numbers.violations());
    claims.forEach(claim -> claim.violation().ifPresent(all::add));
    boolean hadScheduled = false;
    for (Listing listing : listings) {
      listing.manualBackups().stream()
          .filter(id -> listing.backups().stream().noneMatch(backup -> backup.id().equals(id)))
          .forEach(id -> all.add("the backup " + id + " has vanished"));
      boolean hasScheduled =
          listing.backups().stream()
              .anyMatch(backup -> backup.isScheduled() && backup.content().holdsIn(history));
      if (hadScheduled && !hasScheduled) {
        all.add("retention has deleted the last good scheduled backup");
      }
      hadScheduled = hasScheduled;
    }
    return all.stream().distinct().toList();
  }

  /** The kinds of which too few succeeded: a cluster that rejects everything has no violations. */
  synchronized List<String> shortfalls() {
    return Arrays.stream(Success.values())
        .filter(kind -> count(kind) < kind.needed)
        .map(kind -> "only %s of %s needed %s succeeded".formatted(count(kind), kind.needed, kind))
        .toList();
  }

  synchronized int count(Success kind) {
    return successes.getOrDefault(kind, 0);
  }

  @Override
  public synchronized String toString() {
    return "succeeded " + successes + ", failed " + errors;
  }
}
