package io.quorate.cli.cluster;

import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.LeaderChangeInfo;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Lists the changes of leader in some groups, newest first. */
final class LeaderChangeTable {
  private record Row(String groupId, LeaderChangeInfo change) {}

  private LeaderChangeTable() {}

  static void print(ResultOptions options, List<GroupInfo> groups) {
    options.print(
        Table.of(Row.class)
            .text("TIME", row -> row.change().at())
            .text("GROUP", Row::groupId)
            .number("TERM", row -> row.change().term())
            .text("LEADER", row -> row.change().leader())
            .text("CAUSE", row -> row.change().cause())
            .text("REASON", row -> row.change().reason()),
        groups.stream()
            .flatMap(group ->
                group.leaderChanges().stream().map(change -> new Row(group.groupId(), change)))
            .sorted(Comparator.comparing((Row row) -> Instant.parse(row.change().at())).reversed())
            .toList());
  }
}
