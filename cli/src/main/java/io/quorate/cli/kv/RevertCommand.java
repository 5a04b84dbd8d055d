package io.quorate.cli.kv;

import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Scan;
import io.quorate.client.ScanRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv revert}: restores keys to earlier versions from the history. */
@Command(
    name = "revert",
    header = "Restore the keys with a prefix to what they were some time ago.",
    description = {
      "Needs no backup, but reaches back only as far as the history (default: 10 minutes, and",
      "less after very many writes), and is exact to a second. The old values are written one by one,",
      "as new revisions. Skips keys that another client writes during the revert, keys that have",
      "a lease now, such as locks, and keys whose old version had a TTL or a lease."
    },
    footer = {
      "  quorate kv revert --prefix users/ --before 5m --dry-run",
      "  quorate kv revert --prefix users/ --before 5m"
    })
final class RevertCommand extends ResultCommand {
  @Mixin KeyOption keys = new KeyOption();
  @Mixin Confirmation confirmation = new Confirmation();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      required = true,
      description = "The keys; empty for all.")
  String prefix;

  @Option(
      names = "--before",
      paramLabel = "TIME",
      required = true,
      converter = TimeSpanArgument.class,
      description = "How long ago, such as 5m.")
  Duration before;

  @Option(names = "--dry-run", description = "Count the keys without changing them.")
  boolean dryRun;

  private final long startNanos = System.nanoTime();

  /**
   * Key counts of a revert.
   *
   * @param deleted keys that were created after the target time
   * @param skipped keys that could not be reverted
   * @param asOf the time that was reached; null with a gateway of an earlier version
   */
  private record Reverted(long restored, long deleted, long skipped, @Nullable String asOf) {
    @Override
    public String toString() {
      return "%s restored, %s deleted that were created since, %s left alone%s"
          .formatted(restored, deleted, skipped, asOf == null ? "" : "; as of " + asOf);
    }
  }

  @Override
  public Integer call() {
    QuorateClient client = client();
    Kv kv = client.kv();
    Instant wanted = Instant.now().minus(before);
    Reverted plan = revert(kv, null);
    if (!dryRun && plan.restored() + plan.deleted() > 0) {
      confirmation.ask(shell, "Keys: " + plan + ".", prefix.isEmpty() ? "all keys" : prefix);
      Instant reached = plan.asOf() == null ? wanted : Instant.parse(plan.asOf());
      Instant time = reached.truncatedTo(ChronoUnit.SECONDS);
      RevertAudit audit = new RevertAudit(shell, client.admin(), keys.bytes(prefix), time);
      audit.begun();
      try {
        plan = revert(kv, plan);
      } catch (RuntimeException e) {
        audit.failed();
        throw e;
      }
      audit.succeeded(plan.restored(), plan.deleted());
    }
    print(plan, done -> (dryRun ? "would be: " : "keys: ") + done);
    return ExitCode.OK;
  }

  /** Merges a historical scan with a current scan; changes keys only with a confirmed plan. */
  private Reverted revert(Kv kv, @Nullable Reverted plan) {
    boolean write = plan != null;
    ScanRequest range = ScanRequest.prefix(keys.bytes(prefix));
    // The current scan goes first, so that signing in and connecting do not move the target time.
    Scan present = kv.scan(range.withKeysOnly(true));
    KeyValue now = next(present);
    // The plan and the revert read at the same point in time, however long the prompt took.
    Duration age = before.plusNanos(System.nanoTime() - startNanos);
    Scan old = kv.scan(range.withBefore(age));
    String asOf = old.asOf().map(Instant::toString).orElse(null);
    if (plan != null) {
      requireSameTime(plan.asOf(), asOf);
    }
    KeyValue then = next(old);
    long restored = 0;
    long deleted = 0;
    long skipped = 0;
    while (then != null || now != null) {
      int order =
          then == null ? 1 : now == null ? -1 : Arrays.compareUnsigned(then.key(), now.key());
      KeyValue wanted = order <= 0 ? then : null;
      KeyValue there = order >= 0 ? now : null;
      then = order <= 0 ? next(old) : then;
      now = order >= 0 ? next(present) : now;
      if (wanted != null && there != null && wanted.modRevision() == there.modRevision()) {
        continue;
      }
      // A key with a lease belongs to a live client.
      boolean isHeld = there != null && there.end().leaseId() != 0;
      if (isHeld || (wanted != null && !wanted.end().equals(Entry.End.NEVER))) {
        skipped++;
      } else if (write && !isWritten(kv, wanted, there)) {
        skipped++;
      } else if (wanted != null) {
        restored++;
      } else {
        deleted++;
      }
    }
    return new Reverted(restored, deleted, skipped, asOf);
  }

  /** An age that is delayed or retried on its way to the gateway means a later time. */
  private static void requireSameTime(@Nullable String planned, @Nullable String reached) {
    if (planned != null
        && reached != null
        && Duration.between(Instant.parse(planned), Instant.parse(reached)).abs().toMillis()
            > 1_000) {
      throw ErrorCode.CONFLICT.error(
          "nothing was reverted: the plan was for %s, but a delayed request reached %s; run the command again"
              .formatted(planned, reached));
    }
  }

  private static @Nullable KeyValue next(Scan scan) {
    return scan.hasNext() ? scan.next() : null;
  }

  /** Reverts one key with compare-and-swap; returns false if it changed since it was read. */
  private static boolean isWritten(Kv kv, @Nullable KeyValue wanted, @Nullable KeyValue there) {
    Condition unchanged =
        there == null
            ? Condition.ABSENT
            : new Condition.Revisions(new long[] {there.modRevision()});
    try {
      if (wanted != null) {
        var unused =
            kv.put(wanted.key(), wanted.requireValue(), PutOptions.DEFAULT.when(unchanged));
      } else if (there != null) {
        return kv.delete(there.key(), unchanged);
      }
      return true;
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
      return false;
    }
  }
}
