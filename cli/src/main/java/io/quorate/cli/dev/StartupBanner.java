package io.quorate.cli.dev;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The URLs, credentials and example commands printed after a cluster starts. */
final class StartupBanner {
  /** The launcher as the user invoked it, so that the printed commands can be pasted. */
  static final String LAUNCHER = System.getProperty("quorate.command", "quorate");

  private StartupBanner() {}

  static String text(
      DevLayout layout,
      Topology topology,
      Optional<String> etcdUrl,
      double seconds,
      boolean detached) {
    String url = topology.url();
    boolean tls = topology.tls();
    String data = layout.directory().toString();
    return """
    Quorate serves at %1$s (%2$s nodes, %3$s groups of data, up in %4$s s)

      Tenant "default", user "admin": keys and values
      Tenant "system",  user "admin": the cluster
      Password of both:  %5$s
      Web UI:  %1$s/ui/
      Metrics: %10$s

      %7$s login %1$s%8$s --user admin --password-file %5$s
      %7$s kv put greeting hello

      TOKEN=$(curl -s%9$s %1$s/v1/auth/login -H 'Content-Type: application/json' \\
        -d '{"tenant":"default","username":"admin","password":"'"$(cat %5$s)"'"}' | sed 's/.*"access_token":"\\([^"]*\\)".*/\\1/')
      curl -i%9$s -X PUT %1$s/v1/kv/greeting -H "Authorization: Bearer $TOKEN" --data-binary hello
      curl -i%9$s %1$s/v1/kv/greeting -H "Authorization: Bearer $TOKEN"

    %11$s%6$s
    """
        .formatted(
            url,
            topology.nodes().size(),
            topology.groups(),
            String.format(Locale.ROOT, "%.1f", seconds),
            layout.passwordFile(),
            detached
                ? "Stop it with: " + LAUNCHER + " dev stop --data " + data
                : "Ctrl-C stops it. Logs are in " + data + "/*/log.",
            LAUNCHER,
            tls ? " --ca " + layout.certificates().certificateFile() : "",
            tls ? " --cacert " + layout.certificates().certificateFile() : "",
            topology.services().stream()
                .map(service -> service.id() + " http://" + service.metrics() + "/metrics")
                .collect(Collectors.joining("\n           ")),
            etcdUrl
                .map(etcd ->
                    "  Tenant \"etcd\" speaks etcd's API, without sign-in:\n  etcdctl --endpoints=%s%s put greeting hello\n\n"
                        .formatted(
                            etcd,
                            tls ? " --cacert=" + layout.certificates().certificateFile() : ""))
                .orElse(""));
  }
}
