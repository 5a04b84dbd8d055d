package io.quorate.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.client.QuorateClient;
import io.quorate.client.SignOn;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import io.quorate.proto.error.QuorateException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;

/**
 * Lets a member of several tenants choose one after single sign-on, which has started a session in
 * any of them.
 *
 * @param store the token store of {@code client}
 */
record TenantPrompt(Shell shell, QuorateClient client, TokenStore store) {

  static boolean isPossible(Shell shell) {
    return shell.inIsTerminal() && shell.errIsTerminal();
  }

  /** Returns the tokens of the chosen tenant. The first session ends unless it is that one. */
  Tokens choose(SignOn.Result first) throws IOException {
    if (first.tenants().size() < 2) {
      return first.tokens();
    }
    Tokens switched;
    try {
      String chosen = read(first.tenants());
      if (chosen.equals(client.auth().whoami().tenant())) {
        return store.load().orElseThrow();
      }
      switched = client.tenantSessions().start(chosen);
    } catch (IOException | RuntimeException e) {
      logOut();
      throw e;
    }
    logOut();
    store.save(switched);
    return switched;
  }

  private String read(List<String> tenants) throws IOException {
    BufferedReader in = new BufferedReader(new InputStreamReader(shell.in(), UTF_8));
    shell.say("Your tenants: " + String.join(", ", tenants));
    while (true) {
      shell.err().print("Tenant: ");
      shell.err().flush();
      String line = in.readLine();
      if (line == null) {
        throw CliException.usage("no tenant was chosen; name one with --tenant");
      }
      if (tenants.contains(line.strip())) {
        return line.strip();
      }
      shell.say("Type one of these names.");
    }
  }

  private void logOut() {
    try {
      client.auth().logout();
    } catch (QuorateException e) {
      shell.say("warning: an unused session stays until it expires: " + e.detail());
    }
  }
}
