package io.quorate.cli.settings;

import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.admin.ClusterRequests.ReloadSettings;
import io.quorate.client.admin.ServerSettings;
import io.quorate.client.admin.ServerSettings.SettingChange;
import io.quorate.runtime.settings.Setting;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate cluster reload}. */
@Command(
    name = "reload",
    header = "Reload the configuration files of all nodes and gateways.",
    description = {
      "Applies the settings that can change while a server runs, and names those that need a restart.",
      "If any server rejects its file, nothing changes, and the exit code is 6. It is 8 if a server",
      "does not respond. To reload one server, send it SIGHUP, or use systemctl reload."
    },
    footer = {"  quorate cluster reload --dry-run", "  quorate cluster reload"})
public final class ReloadCommand extends ResultCommand {

  @Option(names = "--dry-run", description = "Only check the files, and show what would change.")
  boolean dryRun;

  @Override
  public Integer call() {
    timeoutAtLeast(60);
    List<ServerSettings> servers = admin().call(new ReloadSettings(dryRun));
    print(
        Map.of("items", servers),
        all ->
            servers.stream()
                .flatMap(server -> lines(server).stream())
                .collect(Collectors.joining("\n")));
    List<String> differing =
        servers.stream().flatMap(server -> server.differing().stream()).distinct().toList();
    if (!dryRun && !differing.isEmpty()) {
      shell.say(
          "The servers differ in "
              + String.join(", ", differing)
              + "; see quorate cluster settings --diff");
    }
    return exitCode(servers);
  }

  private List<String> lines(ServerSettings server) {
    List<String> lines =
        Stream.concat(
                changes(server, dryRun ? "would change" : "changed", server.applied()),
                remarks(server))
            .toList();
    return lines.isEmpty() ? List.of(line(server, "no change")) : lines;
  }

  /** What keeps a server from running with its file's settings. */
  static Stream<String> remarks(ServerSettings server) {
    String problem =
        server.state().equals("rejected") ? "the last reload has rejected " : "settings unknown: ";
    return Stream.concat(
        Stream.ofNullable(server.error()).map(error -> line(server, problem + error)),
        changes(server, "needs a restart to change", server.needsRestart()));
  }

  private static Stream<String> changes(
      ServerSettings server, String verb, List<SettingChange> changes) {
    return changes.stream()
        .map(change ->
            line(
                server,
                "%s %s from %s to %s"
                    .formatted(
                        verb,
                        change.key(),
                        text(change.key(), change.before()),
                        text(change.key(), change.after()))));
  }

  private static String text(String key, @Nullable String value) {
    return value == null ? "(default)" : Setting.withUnit(key, value);
  }

  private static String line(ServerSettings server, String text) {
    return server.kind() + " " + server.server() + ": " + text;
  }

  static int exitCode(List<ServerSettings> servers) {
    return servers.stream().allMatch(server -> server.state().equals("ok"))
        ? ExitCode.OK
        : ExitCode.DEGRADED;
  }
}
