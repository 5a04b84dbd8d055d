package io.quorate.cli.context;

import io.quorate.cli.BuildVersion;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The gateway, credentials and deadline of a command.
 *
 * <p>An option overrides the environment, which overrides the current context. Tokens come from the
 * context, {@code QUORATE_TOKEN} or {@code QUORATE_ISSUER_TOKEN_FILE}, never from the command line,
 * which others can see.
 */
public final class ConnectionOptions {
  /** The kind of user that a command needs, which determines the context it uses. */
  public enum Audience {
    DATA,
    STAFF,
    /** Any signed-in user. */
    ANY
  }

  /**
   * An open connection.
   *
   * @param label the tenant and the gateway, such as {@code default@http://127.0.0.1:8080}
   * @param ca the file of trusted CAs; null for the JDK's trust store
   */
  public record Connection(QuorateClient client, String label, @Nullable String ca) {}

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description =
          "The context to use (default: $QUORATE_CONTEXT, or the current one). If you are signed in"
              + " to both the tenant system and one other tenant of the current gateway, commands"
              + " for operators use the former, and commands for keys the latter. With this option,"
              + " $QUORATE_URL, $QUORATE_CA and $QUORATE_ISSUER_TOKEN_FILE are ignored; so is"
              + " $QUORATE_TOKEN if $QUORATE_URL is set.")
  @Nullable String context;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "The gateway's URL (default: $QUORATE_URL, or the context's).")
  @Nullable String url;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "PEM file of trusted certificate authorities (default: $QUORATE_CA, or the context's).")
  @Nullable String ca;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Deadline of a request, with its retries (default: 10).")
  @Nullable Integer timeoutSeconds;

  /** The identity that the command used, for error messages; null before it connects. */
  private @Nullable String identity;

  /** The context whose tokens the command used, if it used any. */
  private @Nullable Context signedIn;

  private boolean usesTokenFileVariable;

  /** The context of the tenant system that a command for keys had to use, if it did. */
  private @Nullable Context withoutKeys;

  /** The command that signs the used context in again, or the variables that take its place. */
  public Optional<String> loginCommand() {
    return usesTokenFileVariable
        ? Optional.of("a token in QUORATE_ISSUER_TOKEN_FILE that has a grant for QUORATE_TENANT")
        : Optional.ofNullable(signedIn).map(Context::loginCommand);
  }

  /** The sign-in that a command for keys needs, if it ran in the tenant system. */
  public Optional<String> loginForKeys() {
    return Optional.ofNullable(withoutKeys)
        .map(staff ->
            "quorate login %s%s --tenant default"
                .formatted(
                    staff.url(), staff.ca() == null ? "" : " --ca " + Shell.quoted(staff.ca())));
  }

  public Optional<String> identity() {
    return Optional.ofNullable(identity);
  }

  /** The options that another command needs to reach the same tenant, each after a space. */
  public String arguments() {
    return (context == null ? "" : " --context " + Shell.quoted(context))
        + (url == null ? "" : " --url " + Shell.quoted(url))
        + (ca == null ? "" : " --ca " + Shell.quoted(ca));
  }

  /** Normalizes a URL: adds a missing scheme, and strips a web UI path copied from a browser. */
  static String address(String given) {
    String url = given.contains("://") ? given : "http://" + given;
    return url.replaceFirst("(?<!/)/ui([/?#].*)?$", "");
  }

  /** Warns if the environment makes commands use another context than the new current one. */
  static void warnIfOverridden(Shell shell, String current) {
    String name = shell.variable("QUORATE_CONTEXT").orElse(current);
    if (!name.equals(current)) {
      shell.say("warning: commands use context " + name + " until QUORATE_CONTEXT is unset");
    }
  }

  public Connection open(Shell shell, Audience audience) {
    Optional<String> address =
        Optional.ofNullable(url)
            .or(() -> variable(shell, "QUORATE_URL"))
            .map(ConnectionOptions::address);
    // If QUORATE_URL is set, QUORATE_TOKEN is for that cluster, so --context overrides both.
    boolean isOfAnother = context != null && shell.variable("QUORATE_URL").isPresent();
    Optional<String> token = isOfAnother ? Optional.empty() : shell.variable("QUORATE_TOKEN");
    Optional<String> caFile = Optional.ofNullable(ca).or(() -> variable(shell, "QUORATE_CA"));
    Optional<String> tokenFile = variable(shell, "QUORATE_ISSUER_TOKEN_FILE");
    if (tokenFile.isPresent() && token.isEmpty()) {
      if (address.isPresent()) {
        return openByVariable(
            shell, tokenFile.get(), "default", address.get(), caFile.orElse(null));
      }
      Context chosen =
          choose(shell, audience)
              .orElseThrow(
                  () -> CliException.usage("QUORATE_ISSUER_TOKEN_FILE needs QUORATE_URL or --url"));
      return openByVariable(
          shell, tokenFile.get(), chosen.tenant(), chosen.url(), caFile.orElse(chosen.ca()));
    }
    if (token.isPresent() && address.isPresent()) {
      String tenant = shell.variable("QUORATE_TENANT").orElse("token");
      identity = "the token in QUORATE_TOKEN";
      QuorateClient client =
          build(
              address.get(), caFile.orElse(null), TokenStore.of(Tokens.of(token.get())), timeout());
      ApiKeyWarning.check(shell, client, token.get());
      return new Connection(client, tenant + "@" + address.get(), caFile.orElse(null));
    }
    ContextFile file = new ContextFile(shell.configDirectory());
    Context chosen =
        choose(shell, audience)
            .orElseThrow(() -> notSignedIn(address.orElse("http://127.0.0.1:8080")));
    identity =
        token.isPresent()
            ? "the token in QUORATE_TOKEN"
            : "user %s of tenant %s (context %s)"
                .formatted(chosen.username(), chosen.tenant(), chosen.name());
    signedIn = token.isPresent() || address.isPresent() ? null : chosen;
    withoutKeys = audience == Audience.DATA && chosen.staff() ? signedIn : null;
    if (context == null && "".equals(shell.env().get("QUORATE_TOKEN"))) {
      // A script may empty the variable on purpose, but more often its key file is empty.
      shell.say("warning: QUORATE_TOKEN is empty, so this command runs as " + identity);
    }
    TokenStore tokens =
        token
            .map(given -> TokenStore.of(Tokens.of(given)))
            .orElseGet(() -> new ContextTokens(file, chosen, shell::say));
    String server = address.orElse(chosen.url());
    String trusted = caFile.orElse(chosen.ca());
    QuorateClient client =
        token.isEmpty() && chosen.issuerTokenFile() != null
            ? build(server, trusted, byFile(chosen.issuerTokenFile(), chosen.tenant()), timeout())
            : build(server, trusted, tokens, timeout());
    ApiKeyWarning.check(shell, client, token.orElse(chosen.refreshToken()));
    return new Connection(client, chosen.tenant() + "@" + server, trusted);
  }

  private Connection openByVariable(
      Shell shell, String tokenFile, String defaultTenant, String server, @Nullable String caFile) {
    String tenant = shell.variable("QUORATE_TENANT").orElse(defaultTenant);
    identity = "the token in QUORATE_ISSUER_TOKEN_FILE, for tenant " + tenant;
    usesTokenFileVariable = true;
    QuorateClient client = build(server, caFile, byFile(tokenFile, tenant), timeout());
    return new Connection(client, tenant + "@" + server, caFile);
  }

  /** Reads a variable, unless --context is given: the variable may be for another cluster. */
  private Optional<String> variable(Shell shell, String name) {
    return context == null ? shell.variable(name) : Optional.empty();
  }

  private Optional<Context> choose(Shell shell, Audience audience) {
    Contexts contexts = new ContextFile(shell.configDirectory()).read();
    Optional<String> name =
        Optional.ofNullable(context).or(() -> shell.variable("QUORATE_CONTEXT"));
    if (name.isPresent()) {
      return Optional.of(contexts.require(name.get(), ExitCode.USAGE));
    }
    return audience == Audience.ANY
        ? contexts.chosen()
        : contexts.suiting(audience == Audience.STAFF);
  }

  private static CliException notSignedIn(String suggestedUrl) {
    return new CliException(
        ExitCode.NOT_ALLOWED,
        "not signed in; start with: quorate login " + suggestedUrl + " --user admin");
  }

  /** Returns the deadline of one request, including its retries. */
  public Duration timeout() {
    int seconds = Objects.requireNonNullElse(timeoutSeconds, 10);
    UsageChecks.check("--timeout", seconds, 1, Integer.MAX_VALUE);
    return Duration.ofSeconds(seconds);
  }

  static UnaryOperator<QuorateClient.Builder> byFile(String issuerTokenFile, String tenant) {
    return builder -> builder.issuerTokenFile(Path.of(issuerTokenFile), tenant);
  }

  static QuorateClient build(
      String server, @Nullable String caFile, TokenStore tokens, Duration timeout) {
    return build(server, caFile, builder -> builder.tokens(tokens), timeout);
  }

  static QuorateClient build(
      String server,
      @Nullable String caFile,
      UnaryOperator<QuorateClient.Builder> credentials,
      Duration timeout) {
    try {
      QuorateClient.Builder builder =
          credentials
              .apply(QuorateClient.builder(URI.create(server)))
              .timeout(timeout)
              .userAgent("quorate-cli/" + BuildVersion.current());
      return (caFile == null ? builder : builder.ca(Path.of(caFile))).build();
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.USAGE, e.getMessage() == null ? server : e.getMessage(), e);
    }
  }
}
