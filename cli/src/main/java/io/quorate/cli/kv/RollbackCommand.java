package io.quorate.cli.kv;

import io.quorate.cli.CliException;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.WriteResult;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate kv rollback}: writes an earlier value of a key again. */
@Command(
    name = "rollback",
    header = "Put an earlier version of a key back.",
    description = {
      "Writes the value of a row of `quorate kv history` as a new version, with its deadline",
      "and its lease. The key may be deleted. Each change shifts the rows, so use --if-revision if others",
      "write the key. Exit code 6: the key has changed. Exit code 3: there is no such version."
    },
    footer = {
      "  quorate kv rollback config/checkout",
      "  quorate kv rollback config/checkout --to 3 --if-revision 41"
    })
final class RollbackCommand extends KeyCommand {
  @Option(
      names = "--to",
      paramLabel = "ROW",
      description =
          "The version to put back (default: the last different value, unless a gap follows it).")
  @Nullable Long to;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Only if row 1 still has this revision.")
  @Nullable Long revision;

  @Mixin DryRun dryRun = new DryRun();

  @Override
  public Integer call() {
    UsageChecks.check(to == null || to > 0, "rows are numbered from 1");
    QuorateClient client = client();
    Iterator<HistoryRow> rows = HistoryRow.of(client.browse(), keys.bytes(key)).iterator();
    HistoryRow newest = next(rows);
    if (revision != null && revision != newest.entry().revision()) {
      throw new CliException(
          ExitCode.CONFLICT,
          "the key has changed, and now has " + newest.label() + "; list its history again");
    }
    HistoryRow row = newest;
    boolean crossesGap = row.entry().hasGapAfter();
    while (to == null ? !isOtherValue(row, newest) : row.number() < to) {
      row = next(rows);
      crossesGap |= row.entry().hasGapAfter();
    }
    if (crossesGap && to == null) {
      throw CliException.notFound(
          "the key's previous value is not known, because its history has a gap; the last different value that was kept is %s; put it back with --to %s"
              .formatted(row.label(), row.number()));
    } else if (crossesGap) {
      shell.say("note: the history has a gap, so it lacks some changes after row " + row.number());
    }
    KeyValue version = row.entry().record();
    if (version == null) {
      throw CliException.error(
          "row " + row.number() + " is a deletion; choose another row, or use `quorate kv delete`");
    }
    String label = row.label();
    if (row.hasEnded()) {
      throw CliException.conflict(
          label
              + " has expired, or is kept without its TTL; to make its value permanent, use `quorate kv put`, or choose an earlier row with --to");
    }
    if (dryRun.isRequested()) {
      throw new DryRun.End("This would put back " + label + ".");
    }
    Condition unchanged =
        newest.isCurrent()
            ? new Condition.Revisions(new long[] {newest.entry().revision()})
            : Condition.ABSENT;
    WriteResult result =
        client
            .kv()
            .put(
                keys.bytes(key),
                version.requireValue(),
                new PutOptions(unchanged, lifetime(version.end())));
    print(result, written -> "put back " + label + ", as revision " + written.modRevision());
    return ExitCode.OK;
  }

  /** An equal value differs from a current one that has a TTL or a lease, if it had neither. */
  private static boolean isOtherValue(HistoryRow row, HistoryRow newest) {
    KeyValue earlier = row.entry().record();
    KeyValue current = newest.isCurrent() ? newest.entry().record() : null;
    return earlier != null
        && row.number() > 1
        && (current == null
            || !Arrays.equals(earlier.requireValue(), current.requireValue())
            || (lasts(earlier) && !lasts(current)));
  }

  private static Lifetime lifetime(Entry.End end) {
    return new Lifetime(
        end.hasTtl() ? Math.max(Limits.MIN_TTL_MS, end.expiresInMs()) : 0, end.leaseId());
  }

  private static boolean lasts(KeyValue version) {
    return version.end().equals(Entry.End.NEVER);
  }

  private HistoryRow next(Iterator<HistoryRow> rows) {
    if (!rows.hasNext()) {
      throw to == null
          ? CliException.notFound(
              "the key's history has no earlier value that differs; beyond the history window, only `quorate kv version-rule` keeps versions")
          : HistoryRow.missing(to);
    }
    return rows.next();
  }
}
