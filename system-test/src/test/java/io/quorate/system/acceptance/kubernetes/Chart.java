package io.quorate.system.acceptance.kubernetes;

import com.marcnuri.helm.Helm;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;

/** The Helm chart, rendered for a release {@code quorate} in the namespace {@code default}. */
record Chart(List<Map<String, Object>> objects) {
  static final Path DIRECTORY = Distribution.find().root().resolve("deploy/kubernetes");

  /**
   * Renders it.
   *
   * @param values by their paths, such as {@code nodes.replicas}
   */
  static Chart render(Map<String, Object> values) {
    return render(DIRECTORY, values);
  }

  /**
   * Renders it with its hooks, which this Helm library leaves out: in a copy of the chart, the
   * annotation {@code helm.sh/hook} is renamed to {@code hook}.
   */
  static Chart renderWithHooks(Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(DIRECTORY)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = copy.resolve(DIRECTORY.relativize(file));
        Files.createDirectories(target.getParent());
        Files.writeString(target, Files.readString(file).replace("helm.sh/hook:", "hook:"));
      }
    }
    return render(copy, Map.of());
  }

  private static Chart render(Path directory, Map<String, Object> values) {
    var template = new Helm(directory).template().withName("quorate").withNamespace("default");
    values.forEach(template::set);
    Iterable<Object> documents = new Yaml().loadAll(template.call());
    return new Chart(
        StreamSupport.stream(documents.spliterator(), false)
            .filter(Objects::nonNull)
            .map(Chart::map)
            .toList());
  }

  Map<String, Object> object(String kind, String name) {
    return objects.stream()
        .filter(o -> o.get("kind").equals(kind) && map(o.get("metadata")).get("name").equals(name))
        .findFirst()
        .orElseThrow();
  }

  @SuppressWarnings("unchecked") // keys of objects are text
  static Map<String, Object> map(Object tree) {
    return (Map<String, Object>) tree;
  }
}
