package io.quorate.system.acceptance.kubernetes;

import com.marcnuri.helm.Helm;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.io.UncheckedIOException;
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
   * Renders it, as without a cluster.
   *
   * @param values by their paths, such as {@code nodes.replicas}
   */
  static Chart render(Map<String, Object> values) {
    return render(Copies.PLAIN, values);
  }

  /** Renders it with its hooks, as in a cluster that has its secret or lacks it. */
  static Chart renderWithHooks(boolean findsSecret) {
    return render(findsSecret ? Copies.INSTALLED : Copies.WITH_HOOKS, Map.of());
  }

  /**
   * This Helm library leaves hooks out, and sends a lookup to a cluster. So in copies of the chart,
   * the annotation {@code helm.sh/hook} is renamed, and the lookup's result is fixed.
   */
  private static final class Copies {
    static final Path PLAIN = copy("helm.sh/hook:", false);
    static final Path WITH_HOOKS = copy("hook:", false);
    static final Path INSTALLED = copy("hook:", true);

    private static Path copy(String hook, boolean findsSecret) {
      String lookup = "lookup \"v1\" \"Secret\" .Release.Namespace .Values.secret";
      try (Stream<Path> files = Files.walk(DIRECTORY)) {
        Path copy = Files.createTempDirectory("chart");
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Path target = copy.resolve(DIRECTORY.relativize(file));
          Files.createDirectories(target.getParent());
          String text = Files.readString(file).replace("helm.sh/hook:", hook);
          Files.writeString(target, text.replace(lookup, Boolean.toString(findsSecret)));
        }
        return copy;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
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
