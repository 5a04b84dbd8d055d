package io.quorate.cli.backup;

import io.quorate.cli.Shell;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.admin.ArchiveLoss;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableRange;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.model.access.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints what can be restored: a table of the tenants, the times of a single one, and the problems.
 */
final class BackupStatusText {
  private BackupStatusText() {}

  private static final Map<String, String> GAPS =
      Map.of(
          RestorableRange.PAUSE, "nothing: a gap, but no changes are missing",
          RestorableRange.MISSING, "nothing: a gap with missing changes",
          RestorableRange.PENDING, "nothing: a gap that is not archived yet");

  /** A range, or the gap after one. */
  private record Period(String from, String to, String source, boolean isGap) {
    long ms() {
      return Duration.between(Instant.parse(from), Instant.parse(to)).toMillis();
    }
  }

  static void print(Shell shell, ResultOptions options, BackupStatus status) {
    if (!options.printsText()) {
      options.print(status, BackupStatus::checkedAt);
      return;
    }
    options.print(tenants(), status.tenants());
    for (RestorableTimes times : status.tenants()) {
      if (!times.ranges().isEmpty()) {
        shell.out().println();
        List<Period> periods = periods(times.ranges(), status.checkedAt());
        options.print(periods(), periods);
        long gaps = periods.subList(0, periods.size() - 1).stream().filter(Period::isGap).count();
        if (status.archive() && gaps > 0) {
          shell.say(
              "Gaps from %s to %s: %s".formatted(periods.get(0).from(), times.newestAt(), gaps));
        }
      }
    }
    if (!status.archive()) {
      shell.say("The archive of changes is off, so only the states of backups can be restored.");
    }
    if (!status.complete()) {
      shell.say("Older backups were not examined in time; run the command again to see more.");
    }
    problems(status).forEach(problem -> shell.say("warning: " + problem));
  }

  static List<String> problems(BackupStatus status) {
    return Stream.concat(
            status.backups().stream().map(BackupCondition::problem).filter(Objects::nonNull),
            status.archiveLosses().stream().map(ArchiveLoss::problem))
        .toList();
  }

  private static Table<RestorableTimes> tenants() {
    return Table.of(RestorableTimes.class)
        .text(
            "TENANT",
            times -> times.tenant().equals(Principal.SYSTEM_TENANT) ? "(cluster)" : times.tenant())
        .text(
            "RESTORABLE TO",
            times -> Objects.requireNonNullElse(times.newestAt(), "no usable backup"))
        .text("NEWEST BACKUP", RestorableTimes::backupId)
        .text("GAPS SINCE BACKUP", BackupStatusText::gaps)
        .text(
            "ENCRYPTION KEY",
            times -> times.keyIds().isEmpty() ? null : String.join(",", times.keyIds()))
        .text("LAST TEST", times -> test(times.lastTest()));
  }

  private static @Nullable String gaps(RestorableTimes times) {
    return times.recentGaps() == 0
        ? null
        : "%s (%s)".formatted(times.recentGaps(), Units.duration(times.recentGapMs()));
  }

  private static @Nullable String test(@Nullable BackupCondition last) {
    return last == null ? null : last.state().replace('_', ' ') + " " + last.testedAt();
  }

  private static Table<Period> periods() {
    return Table.of(Period.class)
        .text("FROM", Period::from)
        .text("TO", Period::to)
        .text("LENGTH", period -> period.ms() == 0 ? null : Units.duration(period.ms()))
        .text("RESTORED FROM", Period::source);
  }

  /**
   * Ranges that are at most a second apart have no gap between them. The time after the last range
   * is listed only if its changes are missing.
   */
  private static List<Period> periods(List<RestorableRange> ranges, String now) {
    List<Period> periods = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      RestorableRange range = ranges.get(i);
      periods.add(new Period(range.from(), range.to(), range.backupId(), false));
      boolean isLast = i == ranges.size() - 1;
      String kind = Objects.requireNonNullElse(range.gapAfter(), "");
      Period gap =
          new Period(
              range.to(),
              isLast ? now : ranges.get(i + 1).from(),
              GAPS.getOrDefault(kind, "nothing: a gap"),
              true);
      if (gap.ms() > 1_000 && (!isLast || kind.equals(RestorableRange.MISSING))) {
        periods.add(gap);
      }
    }
    return periods;
  }
}
