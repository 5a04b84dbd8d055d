package io.quorate.cli.context;

import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.Auth;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code quorate whoami}: the signed-in user, as the server sees it. */
@Command(
    name = "whoami",
    header = "Show who is signed in, as the server sees it.",
    footer = {"  quorate whoami", "  quorate whoami --context ops --json"})
public final class WhoamiCommand extends ResultCommand {
  @Override
  public Integer call() {
    Auth.Identity who = client(Audience.ANY).auth().whoami();
    List<String> tenants = who.tenants();
    print(
        who,
        _ ->
            "%s of tenant %s (%s)"
                    .formatted(
                        RecordFormatter.user(who.subject(), who.displayName()),
                        who.tenant(),
                        String.join(", ", who.roles()))
                + who.grants().stream()
                    .map(grant -> "\n  " + RecordFormatter.grant(grant.info()))
                    .collect(Collectors.joining())
                + (tenants.size() > 1 ? "\ntenants: " + String.join(", ", tenants) : ""));
    return ExitCode.OK;
  }
}
