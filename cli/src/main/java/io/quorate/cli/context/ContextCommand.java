package io.quorate.cli.context;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.ConnectionOptions.Connection;
import io.quorate.cli.output.OutputOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.Tokens;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate context}: lists saved sessions and switches between them. */
@Command(
    name = "context",
    header = "List contexts (saved sessions) and switch between them.",
    footer = {
      "  quorate context list",
      "  quorate context use ops",
      "  quorate context switch search"
    })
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
            .map(context ->
                new Row(
                    context.name(),
                    context.name().equals(contexts.current()),
                    context.url(),
                    context.tenant(),
                    context.username(),
                    context.hasCredentials()))
            .toList());
  }

  @Command(
      name = "use",
      header = "Make a context the current one.",
      footer = "  quorate context use ops")
  void use(@Parameters(paramLabel = "NAME", description = "The context's name.") String name) {
    Contexts _ =
        file().update(contexts -> contexts.using(contexts.require(name, ExitCode.NOT_FOUND)));
    shell.say("using " + name);
    ConnectionOptions.warnIfOverridden(shell, name);
  }

  @Command(
      name = "switch",
      header = "Open another tenant without signing in again.",
      description = {
        "Saves a session in that tenant as the current context. It works for the tenants of a",
        "single sign-on, which `quorate whoami` lists, and for a copy that you have restored."
      },
      footer = {"  quorate context switch search", "  quorate context switch acme-r12 --name copy"})
  void switchTenant(
      @Mixin GatewayOptions options,
      @Parameters(paramLabel = "TENANT", description = "The tenant.") String tenant,
      @Option(
              names = "--name",
              paramLabel = "NAME",
              description = "Name of the new context (default: TENANT@HOST:PORT).")
          @Nullable String name) {
    Connection connection = options.connect(Audience.ANY);
    QuorateClient client = connection.client();
    String username = client.auth().whoami().subject();
    Tokens tokens = client.tenantSessions().start(tenant);
    Context context =
        Context.signedOut(
                Objects.requireNonNullElse(
                    name, Context.defaultName(tenant, client.server().toString())),
                client.server().toString(),
                connection.ca() == null
                    ? null
                    : Path.of(connection.ca()).toAbsolutePath().normalize().toString(),
                tenant,
                username)
            .withTokens(tokens);
    String before = file().read().current();
    Contexts _ = file().update(contexts -> contexts.with(context).using(context));
    shell.say("using %s, as %s of tenant %s".formatted(context.name(), username, tenant));
    if (tokens.refreshToken() == null) {
      shell.say("This context can't be renewed, and expires within 15 minutes.");
    }
    if (before != null && !before.equals(context.name())) {
      shell.say("To change back: quorate context use " + before);
    }
    ConnectionOptions.warnIfOverridden(shell, context.name());
  }

  private ContextFile file() {
    return new ContextFile(shell.configDirectory());
  }
}
