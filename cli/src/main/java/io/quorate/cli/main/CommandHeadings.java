package io.quorate.cli.main;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;

/** Divides the long lists of commands under headings, with the most common commands first. */
final class CommandHeadings {
  static final String UNLISTED = "Other commands";

  private record Heading(String title, String commands) {}

  private static final Map<String, List<Heading>> BY_COMMAND =
      Map.of(
          "quorate",
          List.of(
              new Heading("Get started", "dev login status whoami context logout"),
              new Heading("For developers", "kv run lock elect lease test-server"),
              new Heading(
                  "For a tenant's owners", "user role api-key session apply export audit etcd"),
              new Heading(
                  "For operators",
                  "cluster job backup restore snapshot compact tenant quota issuer signing-key"),
              new Heading(
                  "For installations",
                  "init join machine node gateway certs hash-password rollout"),
              new Heading("Tools", "bench completion version")),
          "quorate cluster",
          List.of(
              new Heading(
                  "Look at the cluster",
                  "health info nodes groups members member leader work settings bundle"),
              new Heading(
                  "Nodes",
                  "join-token rejoin replace drain decommission remove-node maintenance reload roll rotate-secrets"),
              new Heading(
                  "Groups and their members",
                  "voters add remove promote demote transfer leader-zones add-group remove-group autopilot"),
              new Heading("Repairs", "scrub repair recover raise-revisions undo-takeover")));

  private CommandHeadings() {}

  /** The heading of a list that has no headings of its own. */
  static String heading(Help help) {
    return BY_COMMAND.containsKey(help.commandSpec().qualifiedName())
        ? ""
        : help.commandListHeading();
  }

  static String list(Help help) {
    List<Heading> headings = BY_COMMAND.get(help.commandSpec().qualifiedName());
    if (headings == null) {
      return help.commandList();
    }
    Map<String, Help> remaining = new LinkedHashMap<>(help.subcommands());
    StringBuilder text = new StringBuilder();
    for (Heading heading : headings) {
      Map<String, Help> listed = new LinkedHashMap<>();
      for (String name : heading.commands().split(" ", -1)) {
        // A key also has the command's aliases.
        help.subcommands().keySet().stream()
            .filter(key -> key.equals(name) || key.startsWith(name + ","))
            .forEach(key -> listed.put(key, remaining.remove(key)));
      }
      text.append(section(heading.title(), listed, help));
    }
    return text.append(section(UNLISTED, remaining, help)).toString();
  }

  private static String section(String title, Map<String, Help> commands, Help help) {
    return commands.isEmpty() ? "" : "\n" + title + ":\n" + help.commandList(commands);
  }
}
