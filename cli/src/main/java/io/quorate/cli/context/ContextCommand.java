package io.quorate.cli.context;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.ExitCode;
import io.quorate.cli.output.OutputOptions;
import io.quorate.cli.output.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate context}: lists saved sessions and switches between them. */
@Command(
    name = "context",
    header = "List contexts (saved sessions) and switch between them.",
    footer = {"  quorate context list", "  quorate context use staff"})
public final class ContextCommand extends CommandGroup {
  /** An output row: a context without its tokens. */
  private record Row(
      String name, boolean current, String url, String tenant, String username, boolean signedIn) {}

  @Command(name = "list", header = "List all contexts.", footer = "  quorate context list -o json")
  void list(@Mixin OutputOptions output) {
    Contexts contexts = file().read();
    Table<Row> table =
        Table.of(Row.class)
            .text("", row -> row.current() ? "*" : " ")
            .text("NAME", Row::name)
            .text("URL", Row::url)
            .text("TENANT", Row::tenant)
            .text("USER", Row::username)
            .text("SIGNED IN", row -> row.signedIn() ? "yes" : "no");
    output.print(
        shell,
        table,
        contexts.all().stream()
            .map(
                context ->
                    new Row(
                        context.name(),
                        context.name().equals(contexts.current()),
                        context.url(),
                        context.tenant(),
                        context.username(),
                        context.tokens() != null))
            .toList());
  }

  @Command(
      name = "use",
      header = "Make a context the current one.",
      footer = "  quorate context use staff")
  void use(@Parameters(paramLabel = "NAME", description = "The context's name.") String name) {
    Contexts unused =
        file().update(contexts -> contexts.using(contexts.require(name, ExitCode.NOT_FOUND)));
    shell.say("using " + name);
    ConnectionOptions.warnIfOverridden(shell, name);
  }

  private ContextFile file() {
    return new ContextFile(shell.configDirectory());
  }
}
