package io.quorate.cli.settings;

import io.quorate.cli.CliException;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.ClusterRequests.ListSettings;
import io.quorate.client.admin.ServerSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster settings}: each value with the servers that have it. */
@Command(
    name = "settings",
    header = "Show the settings of all nodes and gateways, and where they differ.",
    description = {
      "Defaults are included, and secrets are masked. Durations are in milliseconds, sizes in bytes.",
      "Exit code 8 if a server does not respond, or has rejected its file at the last reload."
    },
    footer = {
      "  quorate cluster settings --diff",
      "  quorate cluster settings backup",
      "  quorate cluster settings --server n1"
    })
public final class SettingsCommand extends ResultCommand {

  @Parameters(
      paramLabel = "PREFIX",
      arity = "0..1",
      description = "Only keys that begin with this.")
  String prefix = "";

  @Option(
      names = "--diff",
      description = "Only keys that differ among the nodes or among the gateways.")
  boolean onlyDiffering;

  @Option(names = "--server", paramLabel = "NAME", description = "Only this node or gateway.")
  @Nullable String name;

  /**
   * @param value null if the servers have not set the key
   */
  record SettingRow(String key, @Nullable String value, List<String> servers, boolean differs) {}

  @Override
  public Integer call() {
    List<ServerSettings> all = admin().call(new ListSettings());
    List<ServerSettings> servers =
        all.stream().filter(server -> name == null || server.server().equals(name)).toList();
    if (servers.isEmpty()) {
      throw CliException.notFound(
          "there is no server %s; the servers are %s"
              .formatted(
                  name,
                  all.stream().map(ServerSettings::server).collect(Collectors.joining(", "))));
    }
    List<SettingRow> rows = rows(servers);
    print(
        Table.of(SettingRow.class)
            .text("KEY", SettingRow::key)
            .text("SERVERS", row -> String.join(",", row.servers()))
            .text("DIFFERS", row -> row.differs() ? "yes" : null)
            .text("VALUE", SettingRow::value),
        rows);
    if (rows.isEmpty()) {
      shell.say(
          onlyDiffering ? "The servers that have responded do not differ." : "No such key is set.");
    }
    for (ServerSettings server : servers) {
      ReloadCommand.remarks(server).forEach(shell::say);
    }
    return ReloadCommand.exitCode(servers);
  }

  private List<SettingRow> rows(List<ServerSettings> servers) {
    Map<SettingRow, List<String>> names = new LinkedHashMap<>();
    for (ServerSettings server : servers) {
      Map<String, @Nullable String> values = new HashMap<>();
      server.differing().forEach(key -> values.put(key, null));
      server.settings().forEach(entry -> values.put(entry.key(), entry.value()));
      values.forEach(
          (key, value) ->
              names
                  .computeIfAbsent(
                      new SettingRow(key, value, List.of(), server.differing().contains(key)),
                      row -> new ArrayList<>())
                  .add(server.server()));
    }
    List<SettingRow> rows = new ArrayList<>();
    names.forEach(
        (row, having) -> {
          if (row.key().startsWith(prefix) && (row.differs() || !onlyDiffering)) {
            rows.add(new SettingRow(row.key(), row.value(), having, row.differs()));
          }
        });
    rows.sort(Comparator.comparing(SettingRow::key));
    return rows;
  }
}
