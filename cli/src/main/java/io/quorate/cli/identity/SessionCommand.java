package io.quorate.cli.identity;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.SessionInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate session}: lists and revokes sessions. */
@Command(
    name = "session",
    header = "List and end sessions.",
    footer = {"  quorate session list", "  quorate session revoke ada"})
public final class SessionCommand extends CommandGroup {
  @Command(
      name = "list",
      header = "List sessions.",
      footer = {"  quorate session list", "  quorate session list --user ada"})
  void list(
      @Mixin ResultOptions options,
      @Mixin TenantOption tenant,
      @Option(names = "--user", paramLabel = "NAME", description = "Only sessions of this user.")
          @Nullable String user) {
    Table<SessionInfo> table =
        Table.of(SessionInfo.class)
            .text("USER", SessionInfo::username)
            .text("SESSION", session -> session.id() + (session.current() ? " (this one)" : ""))
            .text("ADDRESS", SessionInfo::address)
            .text("SINCE", SessionInfo::createdAt)
            .text("RENEWED", SessionInfo::renewedAt)
            .text("DISPLAY NAME", SessionInfo::displayName);
    options.print(table, tenant.identities(options).sessions(user));
  }

  @Command(
      name = "revoke",
      header = "End all sessions of a user, or one.",
      description = "Waits until no gateway or node accepts them.",
      footer = {"  quorate session revoke ada", "  quorate session revoke ada 0123456789abcdef"})
  void revoke(
      @Mixin GatewayOptions options,
      @Mixin TenantOption tenant,
      @Parameters(index = "0", paramLabel = "USER", description = "The user.") String user,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "SESSION",
              description = "The session's id (default: all sessions of the user).")
          @Nullable String session) {
    int ended = tenant.chosen(options).endSessions(user, session);
    shell.say(ended == 1 ? "1 session ended" : ended + " sessions ended");
    options.awaitRevocation();
  }
}
