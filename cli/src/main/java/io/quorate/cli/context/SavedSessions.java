package io.quorate.cli.context;

import io.quorate.cli.Shell;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Saves sessions at one gateway as contexts, for commands that sign the user in as one of their
 * steps. The last one becomes the current context.
 */
public record SavedSessions(Shell shell, String url, Path authorities) {
  /** The first requests to a new server run code that is not compiled yet. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  public QuorateClient signIn(String tenant, String user, String password) {
    return save(tenant, user, connect(TokenStore.inMemory()).auth().login(tenant, user, password));
  }

  /** Returns a client of the saved context. */
  public QuorateClient save(String tenant, String user, Tokens tokens) {
    Context context =
        Context.signedOut(
                Context.defaultName(tenant, url), url, authorities.toString(), tenant, user)
            .withTokens(tokens);
    ContextFile file = new ContextFile(shell.configDirectory());
    Contexts _ = file.update(contexts -> contexts.with(context).using(context));
    return connect(new ContextTokens(file, context, shell::say));
  }

  /** Gives this gateway's contexts its new URL. They keep their names, which scripts may use. */
  public void moveTo(String next) {
    ContextFile file = new ContextFile(shell.configDirectory());
    // An update needs a home directory that can be written, which a systemd unit may not have.
    if (file.read().all().stream().anyMatch(context -> url.equals(context.url()))) {
      Contexts _ =
          file.update(contexts ->
              new Contexts(
                  contexts.current(),
                  contexts.all().stream()
                      .map(one -> url.equals(one.url()) ? one.withUrl(next) : one)
                      .toList()));
    }
  }

  private QuorateClient connect(TokenStore tokens) {
    return ConnectionOptions.build(url, authorities.toString(), tokens, TIMEOUT);
  }
}
