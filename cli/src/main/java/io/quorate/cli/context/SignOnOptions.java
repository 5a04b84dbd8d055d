package io.quorate.cli.context;

import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.client.Auth;
import io.quorate.client.QuorateClient;
import io.quorate.client.SignOn;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code login --sso}, and the sign-in that they describe. */
final class SignOnOptions {
  @Option(names = "--sso", description = "Sign in with a browser, through the identity provider.")
  boolean isChosen;

  @Option(
      names = "--device",
      description = "With --sso: show a code to enter in a browser on any machine.")
  boolean byDevice;

  @Option(
      names = "--reauthenticate",
      description = "With --sso: show the provider's login page, as after a logout.")
  boolean reauthenticates;

  @Option(
      names = "--issuer",
      paramLabel = "NAME",
      description = "The issuer for --sso, if the cluster has several.")
  @Nullable String issuer;

  @Option(
      names = "--sso-host",
      paramLabel = "HOST",
      description = "The host of the redirect: 127.0.0.1 (default) or localhost.")
  String host = "127.0.0.1";

  @Option(
      names = "--sso-port",
      paramLabel = "PORT",
      defaultValue = "8250",
      description =
          "The port of the redirect to http://HOST:PORT/callback (default: ${DEFAULT-VALUE}).")
  int port;

  void check() {
    UsageChecks.check(isChosen || issuer == null, "--issuer needs --sso");
    UsageChecks.check(isChosen || !byDevice, "--device needs --sso");
    UsageChecks.check(
        !reauthenticates || (isChosen && !byDevice),
        "--reauthenticate needs --sso without --device");
    UsageChecks.check(
        host.equals("127.0.0.1") || host.equals("localhost"),
        "--sso-host must be 127.0.0.1 or localhost");
    UsageChecks.check("--sso-port", port, 1, 65_535);
  }

  /** Signs in through the named issuer, or else through the only one. */
  SignOn.Result signIn(
      Shell shell, QuorateClient client, @Nullable String tenant, boolean isAnyTenant)
      throws InterruptedException {
    Auth auth = client.auth();
    String name = issuer == null ? onlyIssuer(auth) : issuer;
    boolean showsLogin =
        reauthenticates
            || new ContextFile(shell.configDirectory())
                .read()
                .isSignedOut(client.server().toString(), name);
    SignOn plain = showsLogin ? auth.signOn(name).reauthenticate() : auth.signOn(name);
    SignOn signOn = tenant != null ? plain.tenant(tenant) : isAnyTenant ? plain.anyTenant() : plain;
    try {
      return byDevice
          ? signOn.withDevice(prompt -> show(shell, prompt))
          : signOn.withBrowser(
              URI.create("http://" + host + ":" + port + LoopbackSignOn.PATH),
              new LoopbackSignOn(shell, port));
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.UNAUTHENTICATED && !byDevice && !showsLogin) {
        shell.say("To choose another account, run the command again with --reauthenticate.");
      }
      throw e.field().equals(Optional.of("tenant"))
          ? e.code().error(e.detail() + "; run the command again with --tenant", e)
          : e;
    }
  }

  private static String onlyIssuer(Auth auth) {
    List<String> issuers = auth.signOnIssuers();
    UsageChecks.check(
        issuers.size() == 1,
        issuers.isEmpty()
            ? "the cluster has no issuer with single sign-on; an operator can add one with `quorate issuer create`"
            : "choose an issuer with --issuer: " + String.join(", ", issuers));
    return issuers.get(0);
  }

  private static void show(Shell shell, SignOn.DevicePrompt prompt) {
    shell.say("Open this address in a browser on any machine: " + prompt.url());
    shell.say("Enter or confirm the code " + prompt.userCode());
  }
}
