package io.quorate.system.acceptance.kubernetes;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.system.harness.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes the chart's pods into containers that an OCI runtime starts without Kubernetes: for {@code
 * system-test/package kubernetes}. Arguments are a directory with {@code secrets}, in which {@code
 * pods} are written, and the chart's values.
 */
final class PodBundles {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path work;
  private final Chart chart;

  private PodBundles(Path work, Chart chart) {
    this.work = work;
    this.chart = chart;
  }

  public static void main(String[] arguments) throws IOException {
    Map<String, Object> values = new TreeMap<>();
    for (String value : Arrays.asList(arguments).subList(1, arguments.length)) {
      String[] pair = value.split("=", 2);
      if (pair[1].matches("\\{.*}")) {
        // Of one element, as the command line has it.
        values.put(pair[0] + "[0]", pair[1].substring(1, pair[1].length() - 1));
      } else {
        values.put(pair[0], pair[1]);
      }
    }
    PodBundles bundles = new PodBundles(Path.of(arguments[0]), Chart.render(values));
    bundles.write("StatefulSet", "quorate-node");
    bundles.write("Deployment", "quorate-gateway");
  }

  private void write(String kind, String name) throws IOException {
    Map<String, Object> spec = Chart.map(chart.object(kind, name).get("spec"));
    Map<String, Object> pod = Chart.map(Chart.map(spec.get("template")).get("spec"));
    int replicas = (int) spec.get("replicas");
    for (int n = 0; n < replicas; n++) {
      Path bundle = work.resolve("pods").resolve(name + "-" + n);
      if (!Files.exists(bundle)) {
        write(pod, Files.createDirectories(bundle));
      }
    }
    // The script stops a pod that is not configured any more.
    Files.deleteIfExists(
        work.resolve("pods").resolve(name + "-" + replicas).resolve("config.json"));
  }

  private void write(Map<String, Object> pod, Path bundle) throws IOException {
    Map<String, Object> container = Chart.map(list(pod.get("containers")).get(0));
    Map<String, Object> identity = Chart.map(pod.get("securityContext"));
    Map<String, Object> limits = Chart.map(container.get("securityContext"));
    List<String> command = new ArrayList<>();
    list(container.getOrDefault("command", List.of("quorate"))).forEach(w -> command.add("" + w));
    list(container.getOrDefault("args", List.of())).forEach(w -> command.add("" + w));
    List<Object> mounts = new ArrayList<>();
    mounts.add(mount("/proc", "proc", "proc"));
    mounts.add(mount("/dev", "tmpfs", "tmpfs", "nosuid", "mode=755"));
    mounts.add(mount("/etc/hosts", "bind", work.resolve("hosts").toString(), "bind", "ro"));
    for (Object mounted : list(container.get("volumeMounts"))) {
      Map<String, Object> volume = Chart.map(mounted);
      Path source = volume(pod, "" + volume.get("name"), bundle);
      boolean isWritable = "data".equals(volume.get("name")) || "tmp".equals(volume.get("name"));
      mounts.add(
          mount(
              "" + volume.get("mountPath"),
              "bind",
              source.toString(),
              "bind",
              isWritable ? "rw" : "ro"));
    }
    Map<String, Object> user =
        Map.of("uid", identity.get("runAsUser"), "gid", identity.get("runAsGroup"));
    JSON.writeValue(
        bundle.resolve("config.json").toFile(),
        Map.of(
            "ociVersion", "1.0.2",
            "hostname", bundle.getFileName().toString(),
            "root", Map.of("path", "rootfs", "readonly", limits.get("readOnlyRootFilesystem")),
            "process",
                Map.of(
                    "user",
                    user,
                    "args",
                    command,
                    "env",
                    environment(container, bundle.getFileName().toString()),
                    "cwd",
                    "/var/lib/quorate",
                    "noNewPrivileges",
                    !(boolean) limits.get("allowPrivilegeEscalation")),
            "mounts", mounts,
            "linux",
                Map.of(
                    "namespaces",
                    List.of(
                        Map.of("type", "pid"),
                        Map.of("type", "ipc"),
                        Map.of("type", "uts"),
                        Map.of("type", "mount"),
                        Map.of("type", "network", "path", "/run/netns/" + bundle.getFileName())))));
  }

  /** As Kubernetes resolves it: a variable can name those before it. */
  private static List<String> environment(Map<String, Object> container, String podName) {
    Map<String, String> environment = new LinkedHashMap<>(Supervisor.marks());
    // Of the image.
    environment.put("PATH", "/usr/local/bin:/usr/bin:/bin");
    environment.put("QUORATE_LIB", "/opt/quorate/libs");
    for (Object entry : list(container.get("env"))) {
      Map<String, Object> variable = Chart.map(entry);
      String value = "" + variable.getOrDefault("value", "");
      if (variable.containsKey("valueFrom")) {
        value = variable.toString().contains("metadata.name") ? podName : "";
      }
      for (Map.Entry<String, String> known : environment.entrySet()) {
        value = value.replace("$(" + known.getKey() + ")", known.getValue());
      }
      environment.put("" + variable.get("name"), value);
    }
    return environment.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList();
  }

  /** A directory with what the volume has. */
  private Path volume(Map<String, Object> pod, String name, Path bundle) throws IOException {
    if (name.equals("data")) {
      // It outlives the pod.
      return Files.createDirectories(work.resolve("volumes").resolve(bundle.getFileName()));
    }
    Path directory = Files.createDirectories(bundle.resolve("volumes").resolve(name));
    Map<String, Object> volume =
        list(pod.get("volumes")).stream()
            .map(Chart::map)
            .filter(v -> v.get("name").equals(name))
            .findFirst()
            .orElseThrow();
    if (volume.containsKey("configMap")) {
      String map = "" + Chart.map(volume.get("configMap")).get("name");
      for (var file : Chart.map(chart.object("ConfigMap", map).get("data")).entrySet()) {
        Files.writeString(directory.resolve(file.getKey()), "" + file.getValue());
      }
    } else if (volume.containsKey("secret")) {
      Map<String, Object> secret = Chart.map(volume.get("secret"));
      Path source = work.resolve("secrets").resolve("" + secret.get("secretName"));
      List<?> items = list(secret.getOrDefault("items", List.of()));
      try (var files = Files.list(source)) {
        for (Path file : files.toList()) {
          String key = file.getFileName().toString();
          if (items.isEmpty()
              || items.stream().anyMatch(i -> Chart.map(i).get("key").equals(key))) {
            Files.copy(file, directory.resolve(key));
          }
        }
      }
    }
    return directory;
  }

  private static Map<String, Object> mount(
      String destination, String type, String source, String... options) {
    return Map.of(
        "destination", destination, "type", type, "source", source, "options", List.of(options));
  }

  private static List<?> list(Object tree) {
    return (List<?>) tree;
  }
}
