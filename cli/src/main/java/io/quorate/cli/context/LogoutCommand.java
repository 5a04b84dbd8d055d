package io.quorate.cli.context;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate logout}: revokes a context's session and deletes its tokens. */
@Command(
    name = "logout",
    header = "End the session of a context and delete its tokens.",
    footer = {"  quorate logout", "  quorate logout --context ops"})
public final class LogoutCommand extends ShellCommand implements Runnable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "The context (default: $QUORATE_CONTEXT, or the current one).")
  @Nullable String name;

  @Override
  public void run() {
    ContextFile file = new ContextFile(shell.configDirectory());
    Context context = chosen(file.read());
    ContextTokens tokens = new ContextTokens(file, context, shell::say);
    try {
      ConnectionOptions.build(context.url(), context.ca(), tokens, TIMEOUT).auth().logout();
    } catch (QuorateException e) {
      sayNotRevoked(e.detail());
    } catch (CliException e) {
      // The client could not be built, for example because the CA file is missing.
      tokens.clear();
      sayNotRevoked(e.getMessage());
    }
    shell.say("signed out of " + context.name());
  }

  private void sayNotRevoked(@Nullable String reason) {
    shell.say("the session could not be revoked and expires by itself: " + reason);
  }

  private Context chosen(Contexts contexts) {
    String wanted =
        name == null ? shell.variable("QUORATE_CONTEXT").orElse(contexts.current()) : name;
    if (wanted == null) {
      throw CliException.notFound("there is no current context");
    }
    return contexts.require(wanted, ExitCode.NOT_FOUND);
  }
}
