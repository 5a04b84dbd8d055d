package io.quorate.cli.apply;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;

/** The tenants and issuers of YAML files, with the places where they stand. */
final class DefinitionFiles {
  /**
   * A definition in a file.
   *
   * @param label such as {@code tenant shop}
   * @param parts the places of its parts, by the names with which the cluster's errors begin
   */
  record Declared<T>(String label, T definition, String place, Map<String, String> parts) {
    /** Adds the place to an error of the cluster. */
    QuorateException locate(QuorateException error) {
      String at = parts.getOrDefault(error.detail().split(": ", 2)[0], place);
      return error.code().error(at + ": " + label + ": " + error.detail(), error);
    }
  }

  private final Map<String, Declared<TenantDefinition>> tenants = new TreeMap<>();
  private final Map<String, Declared<IssuerDefinition>> issuers = new TreeMap<>();
  private boolean listsIssuers;

  /** Reads files, the YAML files below directories, and standard input for {@code -}. */
  static DefinitionFiles read(List<Path> arguments, Shell shell) throws IOException {
    DefinitionFiles files = new DefinitionFiles();
    for (Path argument : arguments) {
      for (Path file : Files.isDirectory(argument) ? below(argument) : List.of(argument)) {
        files.add(Shell.isStream(file) ? "the input" : file.toString(), shell.readText(file));
      }
    }
    if (files.tenants.isEmpty() && !files.listsIssuers) {
      throw new CliException(
          ExitCode.ERROR,
          "the files define no tenants and no issuers; `quorate export` shows the form, and a directory's files must end with .yaml or .yml");
    }
    return files;
  }

  /** Hidden files and directories belong to editors, git and mounted ConfigMaps. */
  private static List<Path> below(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
      return all.filter(file -> !("/" + directory.relativize(file)).contains("/."))
          .filter(file -> file.toString().matches("(?i).*\\.ya?ml") && !Files.isDirectory(file))
          .sorted()
          .toList();
    }
  }

  void add(String file, String text) {
    YamlRecords yaml = new YamlRecords(file);
    for (Node document : yaml.documents(text)) {
      Map<String, NodeTuple> lists =
          yaml.members(document, "the file", List.of("tenants", "issuers"));
      listsIssuers |= lists.containsKey("issuers");
      for (Node node : items(lists, "tenants")) {
        TenantDefinition tenant = yaml.read(node, "a tenant", TenantDefinition.class);
        addOnce(
            tenants,
            new Declared<>("tenant " + tenant.name(), tenant, yaml.place(node), parts(yaml, node)));
      }
      for (Node node : items(lists, "issuers")) {
        IssuerDefinition issuer = yaml.read(node, "an issuer", IssuerDefinition.class);
        addOnce(
            issuers, new Declared<>("issuer " + issuer.name(), issuer, yaml.place(node), Map.of()));
      }
    }
  }

  private static Map<String, String> parts(YamlRecords yaml, Node tenant) {
    Map<String, NodeTuple> members = yaml.members(tenant, "a tenant", TenantDefinition.class);
    Map<String, String> places = new HashMap<>();
    members.forEach((name, member) -> places.put(name, yaml.place(member.getKeyNode())));
    items(members, "users")
        .forEach(
            user ->
                places.put(
                    "user " + yaml.read(user, "a user", TenantDefinition.User.class).name(),
                    yaml.place(user)));
    items(members, "roles")
        .forEach(
            role ->
                places.put(
                    "role " + yaml.read(role, "a role", TenantDefinition.CustomRole.class).name(),
                    yaml.place(role)));
    return places;
  }

  private static List<Node> items(Map<String, NodeTuple> members, String key) {
    NodeTuple list = members.get(key);
    return list == null ? List.of() : YamlRecords.items(list.getValueNode());
  }

  private static <T> void addOnce(Map<String, Declared<T>> all, Declared<T> added) {
    Declared<T> first = all.putIfAbsent(added.label(), added);
    if (first != null) {
      throw new CliException(
          ExitCode.ERROR,
          "%s: %s is already defined in %s".formatted(added.place(), added.label(), first.place()));
    }
  }

  List<Declared<TenantDefinition>> tenants() {
    return List.copyOf(tenants.values());
  }

  /** Empty if no file has the key {@code issuers}. */
  Optional<List<Declared<IssuerDefinition>>> issuers() {
    return listsIssuers ? Optional.of(List.copyOf(issuers.values())) : Optional.empty();
  }
}
