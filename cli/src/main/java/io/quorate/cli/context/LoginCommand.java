package io.quorate.cli.context;

import static io.quorate.cli.context.ConnectionOptions.selector;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.ShellCommand;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.Auth;
import io.quorate.client.QuorateClient;
import io.quorate.client.SignOn;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate login}: signs in and saves the session as a context. */
@Command(
    name = "login",
    header = "Sign in, and save the session as a context.",
    description = {
      "The password is typed at a prompt or read from --password-file or --password-stdin,",
      "never given as an argument. Tokens and API keys are stored in",
      "~/.config/quorate/contexts.json (mode 0600). A one-time password has to be replaced at",
      "the first login; to change a regular password, use --new-password."
    },
    footer = {
      "  quorate login http://127.0.0.1:8080 --user admin",
      "  quorate login http://127.0.0.1:8080 --user admin --password-file data/admin.password",
      "  quorate login http://127.0.0.1:8080 --tenant system --user admin --context ops",
      "  quorate login http://127.0.0.1:8080 --user ada --new-password",
      "  quorate login http://127.0.0.1:8080 --api-key-file nightly.key",
      "  quorate login https://kv.example.com --tenant shop --issuer-token-file /var/run/quorate/token",
      "  quorate login https://kv.example.com --sso",
      "  quorate login https://kv.example.com --sso --device",
      "  quorate login https://127.0.0.1:8080 --ca data/certs/ca.pem"
    })
public final class LoginCommand extends ShellCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  @Parameters(
      arity = "0..1",
      paramLabel = "URL",
      description =
          "The gateway's URL (default: $QUORATE_URL, or http://127.0.0.1:8080). Without a scheme, it"
              + " is https://, or http:// for a loopback address.")
  @Nullable String url;

  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description =
          "The tenant; \"system\" for operators (default: $QUORATE_TENANT, or \"default\").")
  @Nullable String tenant;

  @Option(
      names = {"-u", "--user"},
      paramLabel = "NAME",
      defaultValue = "admin",
      description = "The user (default: ${DEFAULT-VALUE}).")
  String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Read the password from the first line of a file.")
  @Nullable Path passwordFile;

  @Option(names = "--password-stdin", description = "Read the password from standard input.")
  boolean passwordStdin;

  @Option(names = "--new-password", description = "Change the password; prompts for the new one.")
  boolean changesPassword;

  @Option(
      names = "--new-password-file",
      paramLabel = "FILE",
      description = "Change the password to the first line of a file.")
  @Nullable Path newPasswordFile;

  @Option(
      names = "--api-key-file",
      paramLabel = "FILE",
      description = "Sign in with the API key in a file, without --user and --tenant.")
  @Nullable Path apiKeyFile;

  @Option(
      names = "--issuer-token-file",
      paramLabel = "FILE",
      description =
          "Sign in with an issuer's token, such as a service account's. Each later command reads the file again.")
  @Nullable Path issuerTokenFile;

  @Mixin SignOnOptions signOn = new SignOnOptions();

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "PEM file of trusted certificate authorities (default: $QUORATE_CA, or the JDK's).")
  @Nullable Path ca;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "Name of the context (default: TENANT@HOST:PORT).")
  @Nullable String name;

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    String server =
        GatewayUrl.of(
            url != null ? url : selector(shell, "QUORATE_URL").orElse("http://127.0.0.1:8080"));
    String tenantName =
        tenant != null ? tenant : selector(shell, "QUORATE_TENANT").orElse("default");
    Path authorities = ca == null ? shell.variable("QUORATE_CA").map(Path::of).orElse(null) : ca;
    // Store an absolute path, because contexts are used from any working directory.
    String caFile =
        authorities == null ? null : authorities.toAbsolutePath().normalize().toString();
    if (issuerTokenFile != null) {
      QuorateClient client =
          ConnectionOptions.build(
              server,
              caFile,
              ConnectionOptions.byFile(issuerTokenFile.toString(), tenantName),
              TIMEOUT);
      Auth.Identity identity = client.auth().whoami();
      save(
          context(client, caFile, tenantName, identity.subject())
              .withIssuerTokenFile(issuerTokenFile),
          identity.displayName());
      return ExitCode.OK;
    }
    TokenStore store = TokenStore.inMemory();
    QuorateClient client = ConnectionOptions.build(server, caFile, store, TIMEOUT);
    Tokens tokens;
    String userName = user;
    String displayName = null;
    if (apiKeyFile != null || signOn.isChosen) {
      tokens =
          apiKeyFile != null
              ? client.auth().loginWithApiKey(shell.readSecret(apiKeyFile))
              : byProvider(client, store);
      Auth.Identity identity = client.auth().whoami();
      tenantName = identity.tenant();
      userName = identity.subject();
      displayName = identity.displayName();
    } else {
      tokens = signIn(client.auth(), tenantName);
    }
    save(context(client, caFile, tenantName, userName).withTokens(tokens), displayName);
    ApiKeyWarning.check(shell, client, tokens.refreshToken());
    return ExitCode.OK;
  }

  private void checkOptions() {
    UsageChecks.check(
        newPasswordFile == null
            || !Shell.isStream(newPasswordFile)
            || !(passwordStdin || (passwordFile != null && Shell.isStream(passwordFile))),
        "only one of the two passwords can come from standard input");
    signOn.check();
    boolean hasSecret =
        apiKeyFile != null
            || passwordFile != null
            || newPasswordFile != null
            || passwordStdin
            || changesPassword;
    UsageChecks.check(
        !signOn.isChosen || !hasSecret, "--sso can't be combined with a password or an API key");
    if (issuerTokenFile != null) {
      UsageChecks.check(
          !signOn.isChosen && !hasSecret,
          "--issuer-token-file can't be combined with --sso, a password or an API key");
      UsageChecks.check(
          !Shell.isStream(issuerTokenFile)
              && (Files.isRegularFile(issuerTokenFile) || !Files.exists(issuerTokenFile)),
          "--issuer-token-file needs a regular file, because later commands read it again");
    }
    shell.warnIfIgnored(
        apiKeyFile != null && (changesPassword || newPasswordFile != null),
        changesPassword ? "--new-password" : "--new-password-file",
        "a sign-in by API key does not change the password");
  }

  private Context context(
      QuorateClient client, @Nullable String caFile, String tenantName, String userName) {
    String address = client.server().toString();
    String contextName = Objects.requireNonNullElse(name, Context.defaultName(tenantName, address));
    return Context.signedOut(contextName, address, caFile, tenantName, userName);
  }

  private void save(Context context, @Nullable String displayName) {
    ContextFile file = new ContextFile(shell.configDirectory());
    String before = file.read().current();
    Contexts _ = file.update(contexts -> contexts.with(context).using(context));
    shell.say(
        "signed in to %s as %s of tenant %s; context %s"
            .formatted(
                context.url(),
                RecordFormatter.user(context.username(), displayName),
                context.tenant(),
                context.name()));
    if (before != null && !before.equals(context.name())) {
      shell.say("This is the current context now. To change back: quorate context use " + before);
    }
    ConnectionOptions.warnIfOverridden(shell, context.name());
  }

  private Tokens byProvider(QuorateClient client, TokenStore store)
      throws IOException, InterruptedException {
    String named = tenant != null ? tenant : shell.variable("QUORATE_TENANT").orElse(null);
    boolean prompts = named == null && TenantPrompt.isPossible(shell);
    SignOn.Result first = signOn.signIn(shell, client, named, prompts);
    return prompts ? new TenantPrompt(shell, client, store).choose(first) : first.tokens();
  }

  private Tokens signIn(Auth auth, String tenantName) throws IOException {
    String password = password(tenantName);
    if (changesPassword || newPasswordFile != null) {
      return auth.changePassword(tenantName, user, password, newPassword());
    }
    try {
      return auth.login(tenantName, user, password);
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.PASSWORD_CHANGE_NEEDED || shell.console() == null) {
        throw e;
      }
      shell.say("This is a one-time password; choose a new one.");
      return auth.changePassword(tenantName, user, password, newPassword());
    }
  }

  private String newPassword() throws IOException {
    if (newPasswordFile != null) {
      return shell.readSecret(newPasswordFile);
    }
    String typed = prompt("--new-password-file", "New password: ");
    if (!typed.equals(prompt("--new-password-file", "Repeat the new password: "))) {
      throw CliException.error("the passwords differ; nothing was changed");
    }
    return typed;
  }

  private String password(String tenantName) throws IOException {
    if (passwordFile != null) {
      return shell.readSecret(passwordFile);
    }
    if (passwordStdin) {
      return shell.readSecret(Path.of("-"));
    }
    return prompt(
        "--password-file or --password-stdin",
        "Password of %s (tenant %s): ".formatted(user, tenantName));
  }

  private String prompt(String otherwise, String text) {
    Console console = shell.console();
    char[] typed = console == null ? null : console.readPassword("%s", text);
    if (typed == null) {
      throw CliException.usage("no terminal for a prompt; use " + otherwise);
    }
    return new String(typed);
  }
}
