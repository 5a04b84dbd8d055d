package io.quorate.cli.settings;

import io.quorate.cli.CliException;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.ClusterRequests.ListSettings;
import io.quorate.client.admin.ProcessConfiguration.Entry;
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
      "Settings that differ or are not the default come first. Secrets are masked. In JSON, \"value\"",
      "has durations in milliseconds and sizes in bytes, and \"text\" has the unit.",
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
   * A value with its servers. The members after {@code differs} are those of {@link Entry}.
   *
   * @param value null if the servers have not set the key
   */
  record SettingRow(
      String key,
      @Nullable String value,
      List<String> servers,
      boolean differs,
      @Nullable String text,
      @Nullable String defaultText,
      @Nullable Boolean changed,
      @Nullable Boolean reloadable,
      @Nullable String meaning) {
    /** A value that overrides a default precedes names and addresses, which have none. */
    int rank() {
      return differs ? 0 : !Boolean.TRUE.equals(changed) ? 3 : defaultText != null ? 1 : 2;
    }

    /** Scripts read the plain value from the fourth column, so it comes first. */
    @Nullable String valueCell() {
      List<String> remarks = new ArrayList<>();
      if (text != null && !text.equals(value)) {
        remarks.add(text);
      }
      if (rank() < 3 && defaultText != null && !defaultText.equals(text)) {
        remarks.add("default " + defaultText);
      }
      if (reloadable != null) {
        remarks.add("a change needs a " + (reloadable ? "reload" : "restart"));
      }
      return value == null || remarks.isEmpty()
          ? value
          : value + " (" + String.join("; ", remarks) + ")";
    }
  }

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
    Map<String, SettingRow> lastOfKey = new HashMap<>();
    rows.stream()
        .filter(row -> row.meaning() != null)
        .forEach(row -> lastOfKey.put(row.key(), row));
    print(
        Table.of(SettingRow.class)
            .text("KEY", SettingRow::key)
            .text("SERVERS", row -> String.join(",", row.servers()))
            .text("DIFFERS", row -> row.differs() ? "yes" : null)
            .text("VALUE", SettingRow::valueCell)
            .withNote(row -> row.equals(lastOfKey.get(row.key())) ? row.meaning() : null),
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
    record Value(String key, @Nullable String value, boolean differs) {}
    Map<Value, List<String>> names = new LinkedHashMap<>();
    Map<Value, Entry> entries = new HashMap<>();
    for (ServerSettings server : servers) {
      Map<String, Value> values = new HashMap<>();
      server.differing().forEach(key -> values.put(key, new Value(key, null, true)));
      for (Entry entry : server.settings()) {
        Value value =
            new Value(entry.key(), entry.value(), server.differing().contains(entry.key()));
        values.put(entry.key(), value);
        // A server of an earlier release sends no definition.
        entries.merge(value, entry, (first, next) -> first.meaning() == null ? next : first);
      }
      values
          .values()
          .forEach(value ->
              names.computeIfAbsent(value, same -> new ArrayList<>()).add(server.server()));
    }
    List<SettingRow> rows = new ArrayList<>();
    Map<String, Integer> ranks = new HashMap<>();
    names.forEach((value, having) -> {
      if (value.key().startsWith(prefix) && (value.differs() || !onlyDiffering)) {
        Entry entry = entries.getOrDefault(value, new Entry(value.key(), ""));
        SettingRow row =
            new SettingRow(
                value.key(),
                value.value(),
                having,
                value.differs(),
                entry.text(),
                entry.defaultText(),
                entry.changed(),
                entry.reloadable(),
                entry.meaning());
        rows.add(row);
        ranks.merge(row.key(), row.rank(), Math::min);
      }
    });
    rows.sort(Comparator.comparing(SettingRow::key));
    // Programs get the rows by key.
    if (printsText()) {
      rows.sort(Comparator.comparingInt(row -> ranks.getOrDefault(row.key(), 0)));
    }
    return rows;
  }
}
