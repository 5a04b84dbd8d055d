package io.quorate.system.acceptance.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.system.harness.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The OCI bundle of a pod with one container: its command, user, environment and volumes.
 *
 * @param work has the image's files in {@code root}, and the pods' names in {@code hosts}
 */
record PodBundle(ControlPlane plane, Path work, JsonNode pod) {
  static final String NAMESPACE = "/api/v1/namespaces/default/";

  String name() {
    return pod.at("/metadata/name").asText();
  }

  String uid() {
    return pod.at("/metadata/uid").asText();
  }

  Path directory() {
    return work.resolve("pods").resolve(uid());
  }

  /** Writes the bundle, for the network namespace at the given path. */
  void write(String network) throws IOException, InterruptedException {
    JsonNode container = pod.at("/spec/containers/0");
    Map<String, Path> volumes = updateVolumes();
    List<Object> mounts = new ArrayList<>();
    mounts.add(mount("/proc", "proc", "proc"));
    mounts.add(mount("/dev", "tmpfs", "tmpfs", "nosuid", "mode=755"));
    mounts.add(mount("/etc/hosts", "bind", work.resolve("hosts").toString(), "bind", "ro"));
    for (JsonNode mount : container.path("volumeMounts")) {
      String source = String.valueOf(volumes.get(mount.path("name").asText()));
      String access = mount.path("readOnly").asBoolean() ? "ro" : "rw";
      mounts.add(mount(mount.path("mountPath").asText(), "bind", source, "bind", access));
    }
    List<Object> namespaces = new ArrayList<>();
    namespaces.add(Map.of("type", "network", "path", network));
    List.of("pid", "ipc", "uts", "mount").forEach(type -> namespaces.add(Map.of("type", type)));
    JsonNode isReadOnly = container.at("/securityContext/readOnlyRootFilesystem");
    new ObjectMapper()
        .writeValue(
            directory().resolve("config.json").toFile(),
            Map.of(
                "ociVersion", "1.0.2",
                "hostname", name(),
                "root", Map.of("path", work.resolve("root").toString(), "readonly", isReadOnly),
                "process", process(container),
                "mounts", mounts,
                "linux", Map.of("namespaces", namespaces)));
  }

  /** Gives the volumes their current files, and returns their directories by name. */
  Map<String, Path> updateVolumes() throws IOException, InterruptedException {
    Map<String, Path> directories = new LinkedHashMap<>();
    for (JsonNode volume : pod.at("/spec/volumes")) {
      Path directory = directory().resolve(volume.path("name").asText());
      if (volume.has("persistentVolumeClaim")) {
        JsonNode claim = get("persistentvolumeclaims", volume.findPath("claimName"));
        directory = work.resolve("volumes").resolve(claim.at("/spec/volumeName").asText());
      }
      giveToGroup(Files.createDirectories(directory), 02770);
      fill(directory, volume);
      directories.put(volume.path("name").asText(), directory);
    }
    return directories;
  }

  private void fill(Path directory, JsonNode volume) throws IOException, InterruptedException {
    if (volume.has("configMap")) {
      for (var file : get("configmaps", volume.at("/configMap/name")).path("data").properties()) {
        put(directory.resolve(file.getKey()), file.getValue().asText().getBytes(UTF_8));
      }
    } else if (volume.has("secret")) {
      List<String> items = volume.findValuesAsText("key");
      for (var file : get("secrets", volume.findPath("secretName")).path("data").properties()) {
        if (items.isEmpty() || items.contains(file.getKey())) {
          put(
              directory.resolve(file.getKey()),
              Base64.getDecoder().decode(file.getValue().asText()));
        }
      }
    } else if (volume.has("projected")) {
      String account = "serviceaccounts/" + pod.at("/spec/serviceAccountName").asText();
      JsonNode token = plane.call("POST", NAMESPACE + account + "/token", "{\"spec\": {}}");
      put(directory.resolve("token"), token.at("/status/token").asText().getBytes(UTF_8));
      put(directory.resolve("namespace"), "default".getBytes(UTF_8));
      put(directory.resolve("ca.crt"), Files.readAllBytes(plane.certificate()));
    }
  }

  private Map<String, Object> process(JsonNode container) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    container.path("command").forEach(word -> command.add(word.asText()));
    if (command.isEmpty()) {
      command.add("quorate");
    }
    container.path("args").forEach(word -> command.add(word.asText()));
    JsonNode ids = pod.at("/spec/securityContext");
    Map<String, Object> user =
        Map.of(
            "uid", ids.path("runAsUser"),
            "gid", ids.path("runAsGroup").asInt(),
            "additionalGids", List.of(ids.path("fsGroup")));
    return Map.of(
        "user",
        user,
        "args",
        command,
        "env",
        environment(container),
        "cwd",
        "/var/lib/quorate",
        "noNewPrivileges",
        !container.at("/securityContext/allowPrivilegeEscalation").asBoolean());
  }

  /** As Kubernetes resolves it: a variable can name those before it. */
  private List<String> environment(JsonNode container) throws IOException, InterruptedException {
    Map<String, String> environment = new LinkedHashMap<>(Supervisor.marks());
    environment.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    environment.put("KUBERNETES_SERVICE_PORT", Integer.toString(plane.port()));
    // Of the image.
    environment.put("PATH", "/usr/local/bin:/usr/bin:/bin");
    environment.put("QUORATE_LIB", "/opt/quorate/libs");
    for (JsonNode variable : container.path("env")) {
      boolean isName = variable.findPath("fieldPath").asText().equals("metadata.name");
      String value = isName ? name() : variable.path("value").asText();
      JsonNode optional = variable.at("/valueFrom/configMapKeyRef");
      if (!optional.isMissingNode()) {
        value = valueOf(optional);
        if (value.isEmpty()) {
          continue;
        }
      }
      for (Map.Entry<String, String> known : environment.entrySet()) {
        value = value.replace("$(" + known.getKey() + ")", known.getValue());
      }
      environment.put(variable.path("name").asText(), value);
    }
    return environment.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList();
  }

  /** The value of a ConfigMap's key; empty if there is none. */
  private String valueOf(JsonNode reference) throws IOException, InterruptedException {
    String query = "configmaps?fieldSelector=metadata.name%3D" + reference.path("name").asText();
    return plane
        .call("GET", NAMESPACE + query, "")
        .at("/items/0/data/" + reference.path("key").asText())
        .asText();
  }

  private void put(Path file, byte[] content) throws IOException {
    if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
      Path next = Files.write(file.resolveSibling(".next"), content);
      giveToGroup(next, 0440);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private void giveToGroup(Path path, int mode) throws IOException {
    Files.setAttribute(path, "unix:gid", pod.at("/spec/securityContext/fsGroup").asInt());
    Files.setAttribute(path, "unix:mode", mode);
  }

  private JsonNode get(String kind, JsonNode name) throws IOException, InterruptedException {
    return plane.call("GET", NAMESPACE + kind + "/" + name.asText(), "");
  }

  private static Map<String, Object> mount(
      String destination, String type, String source, String... options) {
    return Map.of(
        "destination", destination, "type", type, "source", source, "options", List.of(options));
  }
}
