package io.quorate.cli.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CliException;
import io.quorate.cli.FileErrors;
import io.quorate.cli.Shell;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;

/**
 * The tenants and issuers of YAML files, with the places where they stand. A tenant's sections and
 * an issuer's grants can be in several files.
 */
final class DefinitionFiles {
  /**
   * A definition in a file.
   *
   * @param label such as {@code tenant shop}
   * @param parts the places of its parts, by the fields that the cluster's errors name
   */
  record Declared<T>(String label, T definition, String place, Map<String, String> parts) {
    /** Adds the place to an error of the cluster. */
    QuorateException locate(QuorateException error) {
      String at = error.field().map(parts::get).orElse(place);
      return error.prefixed(at + ": " + label + ": ");
    }
  }

  private final Map<String, Declared<TenantDefinition>> tenants = new TreeMap<>();
  private final Map<String, Declared<IssuerDefinition>> issuers = new TreeMap<>();
  private final ApplyErrors errors = new ApplyErrors();
  private final Set<String> warnings = new LinkedHashSet<>();
  private boolean listsIssuers;

  /** Reads files, the YAML files below directories, and standard input for {@code -}. */
  static DefinitionFiles read(List<Path> arguments, Shell shell) throws IOException {
    DefinitionFiles files = new DefinitionFiles();
    for (Path argument : arguments) {
      for (Path file :
          Files.isDirectory(argument) ? files.below(argument, arguments) : List.of(argument)) {
        try {
          files.add(Shell.isStream(file) ? "the input" : file.toString(), shell.readText(file));
        } catch (IOException e) {
          files.errors.add(FileErrors.text(e));
        }
      }
    }
    files.requireValid();
    if (files.tenants.isEmpty() && !files.listsIssuers) {
      throw CliException.error(
          "the files define no tenants and no issuers; `quorate export` shows the form, and a directory's files must end with .yaml or .yml");
    }
    return files;
  }

  /** Hidden files and directories belong to editors, git and mounted ConfigMaps. */
  private List<Path> below(Path directory, List<Path> arguments) throws IOException {
    List<Path> visible;
    try (Stream<Path> all = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
      visible =
          all.filter(file ->
                  !("/" + directory.relativize(file)).contains("/.") && !Files.isDirectory(file))
              .sorted()
              .toList();
    }
    visible.stream()
        .filter(file -> file.toString().matches("(?i).*\\.json"))
        .filter(file ->
            arguments.stream()
                .noneMatch(named ->
                    named.toAbsolutePath().normalize().equals(file.toAbsolutePath().normalize())))
        .forEach(file ->
            warnings.add(
                file
                    + " is skipped, so --prune removes what only it defines; name it with -f, or rename it to .yaml"));
    return visible.stream().filter(file -> file.toString().matches("(?i).*\\.ya?ml")).toList();
  }

  /** Adds a file, whose errors {@link #requireValid} reports. */
  void add(String name, String text) {
    YamlFile file = new YamlFile(name, text, errors);
    YamlRecords yaml = new YamlRecords(file, warnings::add);
    for (Node document : file.documents()) {
      Map<String, NodeTuple> lists =
          file.members(document, "the file", List.of("tenants", "issuers"), Map.of());
      // An unset variable of a template must not prune all issuers.
      listsIssuers |=
          lists.containsKey("issuers") && !YamlFile.isNull(lists.get("issuers").getValueNode());
      for (Node node : items(lists, "tenants")) {
        yaml.read(node, "a tenant", TenantDefinition.class)
            .map(tenant ->
                new Declared<>(
                    "tenant " + tenant.name(), tenant, file.place(node), parts(file, yaml, node)))
            .ifPresent(tenant -> tenants.merge(tenant.label(), tenant, this::mergeTenant));
      }
      for (Node node : items(lists, "issuers")) {
        yaml.read(node, "an issuer", IssuerDefinition.class)
            .map(issuer ->
                new Declared<>("issuer " + issuer.name(), issuer, file.place(node), Map.of()))
            .ifPresent(issuer -> issuers.merge(issuer.label(), issuer, this::mergeIssuer));
      }
    }
  }

  void requireValid() {
    errors.requireNone();
  }

  private static Map<String, String> parts(YamlFile file, YamlRecords yaml, Node tenant) {
    Map<String, NodeTuple> members = yaml.members(tenant, "a tenant", TenantDefinition.class);
    members.values().removeIf(member -> YamlFile.isNull(member.getValueNode()));
    Map<String, String> places = new HashMap<>();
    members.forEach((name, member) -> places.put(field(name), file.place(member.getKeyNode())));
    Map.of("user", TenantDefinition.User.class, "role", TenantDefinition.CustomRole.class)
        .forEach((kind, type) -> {
          for (Node item : items(members, kind + "s")) {
            Optional.ofNullable(yaml.members(item, kind, type).get("name"))
                .flatMap(name -> file.text(name.getValueNode(), "name"))
                .ifPresent(name -> places.put(field(kind + "s[" + name + "]"), file.place(item)));
          }
        });
    return places;
  }

  /** The path of a part of a tenant in the request that puts its definition. */
  static String field(String part) {
    return "definition." + part;
  }

  private static List<Node> items(Map<String, NodeTuple> members, String key) {
    NodeTuple list = members.get(key);
    return list == null ? List.of() : YamlFile.items(list.getValueNode());
  }

  private Declared<TenantDefinition> mergeTenant(
      Declared<TenantDefinition> first, Declared<TenantDefinition> added) {
    ObjectNode sections = ApiJson.MAPPER.valueToTree(first.definition());
    ObjectNode more = ApiJson.MAPPER.valueToTree(added.definition());
    more.remove("name");
    for (Map.Entry<String, JsonNode> section : more.properties()) {
      String key = section.getKey();
      if (sections.putIfAbsent(key, section.getValue()) != null) {
        errors.add(
            "%s: '%s' of %s is already defined in %s"
                .formatted(
                    added.parts().get(field(key)),
                    key,
                    added.label(),
                    first.parts().get(field(key))));
      }
    }
    Map<String, String> parts = new HashMap<>(added.parts());
    parts.putAll(first.parts());
    return new Declared<>(
        first.label(),
        ApiJson.MAPPER.convertValue(sections, TenantDefinition.class),
        first.place(),
        parts);
  }

  private Declared<IssuerDefinition> mergeIssuer(
      Declared<IssuerDefinition> first, Declared<IssuerDefinition> added) {
    IssuerDefinition merged = first.definition().withClaimOf(added.definition());
    if (!merged.settings().equals(added.definition().withClaimOf(merged).settings())) {
      errors.add(
          "%s: %s is already defined with other settings in %s"
              .formatted(added.place(), added.label(), first.place()));
    }
    return new Declared<>(first.label(), merged.and(added.definition()), first.place(), Map.of());
  }

  /** What is valid, but probably not meant. */
  Set<String> warnings() {
    return warnings;
  }

  List<Declared<TenantDefinition>> tenants() {
    return List.copyOf(tenants.values());
  }

  boolean hasTenant(String name) {
    return tenants.containsKey("tenant " + name);
  }

  /** Empty if no file has the key {@code issuers}. */
  Optional<List<Declared<IssuerDefinition>>> issuers() {
    return listsIssuers ? Optional.of(List.copyOf(issuers.values())) : Optional.empty();
  }
}
