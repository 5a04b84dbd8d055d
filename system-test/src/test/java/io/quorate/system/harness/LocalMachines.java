package io.quorate.system.harness;

import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Machines for {@code init} and {@code join}. Each is a directory, and its servers listen on
 * loopback. Scripts take the place of systemd and of the service's user.
 */
public final class LocalMachines {
  private static final String SYSTEMCTL =
      """
      #!/bin/bash
      [[ -z $FAILS || $* != *"$FAILS"* ]] || exit 1
      runs() { [ -f "$HOME/$1.pid" ] && grep -qs '^State:.[^Z]' "/proc/$(cat "$HOME/$1.pid")/status"; }
      for server in node gateway; do
        [[ $* = *quorate-$server* ]] || continue
        case $1 in
          is-active) runs $server || exit 3 ;;
          stop) while runs $server; do kill "$(cat "$HOME/$server.pid")"; sleep 0.1; done ;;
          start | enable)
            runs $server && continue
            rm -rf "$HOME/run/quorate-$server"; mkdir -p "$HOME/run/quorate-$server"
            RUNTIME_DIRECTORY=$HOME/run/quorate-$server "$LAUNCHER" $server --config "$HOME/etc/quorate/$server.yaml" >>"$HOME/$server.log" 2>&1 &
            echo $! >"$HOME/$server.pid" ;;
        esac
      done
      # The timer does not run, but its path unit does.
      watch() {
        while [ -d "$HOME/etc" ]; do
          now=$(stat -c %y "$HOME"/run/*/quorate-renew 2>/dev/null)
          [[ -z $now || $now = "$seen" ]] || FAILS= "$LAUNCHER" machine renew
          seen=$now; sleep 0.5
        done
      }
      if [[ $* = *quorate-renew.timer* ]]; then
        case $1 in
          stop) while runs renew; do kill -- "$(cat "$HOME/renew.pid")" $(pgrep -P "$(cat "$HOME/renew.pid")"); sleep 0.1; done ;;
          start | enable)
            runs renew && exit
            watch >>"$HOME/renew.log" 2>&1 </dev/null &
            echo $! >"$HOME/renew.pid" ;;
        esac
      fi
      """;

  /** Drops {@code -u USER --}. */
  private static final String RUNUSER = "#!/bin/bash\nexec \"${@:4}\"\n";

  private final Distribution distribution = Distribution.find();
  private final Path home;
  private final List<String> names;

  /** Creates a directory in {@code home} for each name. */
  public LocalMachines(Path home, String... names) throws IOException {
    this.home = home;
    this.names = List.of(names);
    install("systemctl", SYSTEMCTL);
    install("runuser", RUNUSER);
    for (String machine : names) {
      Files.createDirectories(home.resolve(machine + "/etc/quorate"));
      Files.createDirectories(home.resolve(machine + "/var/lib/quorate"));
    }
  }

  private void install(String program, String script) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(home.resolve(program), script),
        PosixFilePermissions.fromString("rwx------"));
  }

  /** Stops all servers, those of the first machine last. */
  public void stop() throws IOException, InterruptedException {
    for (int i = names.size() - 1; i >= 0; i--) {
      on(
              names.get(i),
              "systemctl stop quorate-renew.timer; systemctl stop quorate-node quorate-gateway")
          .orFail();
    }
  }

  /** The options that give a machine its name and free ports. */
  public static String options(String name) {
    return " --name %s --address 127.0.0.1 --port %s --metrics-port %s --node-port %s --node-metrics-port %s"
        .formatted(
            name,
            ReservedPort.next(),
            ReservedPort.next(),
            ReservedPort.next(),
            ReservedPort.next());
  }

  /** Runs a line of bash in a machine's directory. */
  public Command.Ended on(String machine, String command) throws IOException, InterruptedException {
    String root = home.resolve(machine).toString();
    Map<String, String> environment = new HashMap<>(distribution.environment());
    environment.putAll(
        Map.of(
            "HOME",
            root,
            "XDG_CONFIG_HOME",
            root,
            "QUORATE_CLI_OPTS",
            "-Dquorate.root=" + root,
            "LAUNCHER",
            distribution.root().resolve("quorate").toString(),
            "PATH",
            home + ":" + System.getenv("PATH")));
    return Command.run(
        List.of("bash", "-c", "cd; quorate() { \"$LAUNCHER\" \"$@\"; }; " + command),
        environment,
        Await.PATIENCE);
  }
}
