package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.ProcessConfiguration;
import io.quorate.client.admin.ServerSettings;
import io.quorate.client.admin.ServerSettings.SettingChange;
import io.quorate.internal.v1.SettingsReport;
import io.quorate.runtime.settings.Setting;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns the servers' reports into the API's records, and finds where servers differ. Pure. */
final class SettingsComparison {
  /** The keys that name a server, or say how it has entered the cluster. */
  private static final Pattern INDIVIDUAL =
      Pattern.compile(
          "nodes|node\\.(id|data_dir|advertise|zone)|.*listen|.*tls\\.(certificate|private_key)|tracing\\.instance_id|(peers|founders|join|bootstrap)\\..*");

  record Reported(String kind, String name, SettingsReport report) {
    static Reported gateway(SettingsReport report) {
      return new Reported("gateway", report.getGatewayName(), report);
    }

    boolean hasResponded() {
      return report.getUnreachable().isEmpty();
    }
  }

  private SettingsComparison() {}

  /** The nodes and then the gateways, each by name. */
  static List<ServerSettings> of(List<Reported> all) {
    return Stream.of("node", "gateway")
        .flatMap(
            kind -> ofOneKind(all.stream().filter(server -> server.kind().equals(kind)).toList()))
        .toList();
  }

  private static Stream<ServerSettings> ofOneKind(List<Reported> servers) {
    List<Map<String, String>> known =
        servers.stream()
            .filter(Reported::hasResponded)
            .map(server -> server.report().getSettingsMap())
            .toList();
    List<String> differing =
        known.stream()
            .flatMap(settings -> settings.keySet().stream())
            .distinct()
            .filter(key -> !INDIVIDUAL.matcher(key).matches())
            .filter(key ->
                known.stream().map(settings -> settings.getOrDefault(key, "")).distinct().count()
                    > 1)
            .sorted()
            .toList();
    return servers.stream()
        .sorted(Comparator.comparing(Reported::name))
        .map(server -> describe(server, differing));
  }

  private static ServerSettings describe(Reported server, List<String> differing) {
    SettingsReport report = server.report();
    if (!server.hasResponded()) {
      return new ServerSettings(
          server.name(),
          server.kind(),
          "unknown",
          report.getUnreachable(),
          List.of(),
          List.of(),
          List.of(),
          List.of());
    }
    boolean isOk = report.getRejection().isEmpty();
    return new ServerSettings(
        server.name(),
        server.kind(),
        isOk ? "ok" : "rejected",
        isOk ? null : report.getRejection(),
        entries(report.getSettingsMap()).stream().map(entry -> defined(entry, report)).toList(),
        differing,
        changes(report.getAppliedList()),
        changes(report.getNeedsRestartList()));
  }

  /** The definition comes from the server, because its release decides the default. */
  private static ProcessConfiguration.Entry defined(
      ProcessConfiguration.Entry entry, SettingsReport report) {
    String key = entry.key();
    String text = Setting.withUnit(key, entry.value());
    SettingsReport.Definition definition = report.getDefinitionsMap().get(key);
    if (definition == null) {
      return new ProcessConfiguration.Entry(key, entry.value(), text, null, null, null, null);
    }
    String initial = definition.getInitial();
    return new ProcessConfiguration.Entry(
        key,
        entry.value(),
        text,
        initial.isEmpty() ? null : Setting.withUnit(key, initial),
        !entry.value().equals(initial),
        definition.getReloadable(),
        definition.getMeaning());
  }

  static List<ProcessConfiguration.Entry> entries(Map<String, String> settings) {
    return new TreeMap<>(settings)
        .entrySet().stream()
            .map(setting -> new ProcessConfiguration.Entry(setting.getKey(), setting.getValue()))
            .toList();
  }

  private static List<SettingChange> changes(List<SettingsReport.Change> changes) {
    return changes.stream()
        .map(change ->
            new SettingChange(
                change.getKey(),
                change.hasBefore() ? change.getBefore() : null,
                change.hasAfter() ? change.getAfter() : null))
        .toList();
  }
}
