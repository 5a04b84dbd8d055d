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
 * which others can see. A command fails instead of sending a credential to another gateway than its
 * own, or running in another tenant than the named one.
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
              + " $QUORATE_URL, $QUORATE_CA, $QUORATE_TENANT and $QUORATE_ISSUER_TOKEN_FILE are"
              + " ignored; so is $QUORATE_TOKEN if $QUORATE_URL is set.")
  @Nullable String context;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "The gateway's URL (default: $QUORATE_URL, or the context's). A context's credential goes"
              + " to another URL than its own only if you give both this option and --context.")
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

  /** The CA file that replaced that of {@link #signedIn}, which may be from the environment. */
  private @Nullable String otherCa;

  private boolean usesTokenFileVariable;

  /** Whether the command runs in the tenant system unasked, while commands for keys use another. */
  private boolean isSystemByAccident;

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

  /** Fails before rights change in the tenant system, while the user may mean another one. */
  void requireChosenTenant() {
    UsageChecks.check(
        !isSystemByAccident,
        "you are signed in to system and to another tenant; name the one that you mean with --tenant");
  }

  public Optional<String> identity() {
    return Optional.ofNullable(identity);
  }

  /**
   * The options that another command needs to reach the same tenant, each after a space. They name
   * the context that was used, because the default one can change before that command runs.
   */
  public String arguments() {
    String name = signedIn == null ? context : signedIn.name();
    String trusted = ca == null ? otherCa : ca;
    return (name == null ? "" : " --context " + Shell.quoted(name))
        + (url == null ? "" : " --url " + Shell.quoted(url))
        + (trusted == null ? "" : " --ca " + Shell.quoted(trusted));
  }

  /** Warns if the environment makes commands use another context than the new current one. */
  static void warnIfOverridden(Shell shell, String current) {
    String name = shell.variable("QUORATE_CONTEXT").orElse(current);
    if (!name.equals(current)) {
      shell.say("warning: commands use context " + name + " until QUORATE_CONTEXT is unset");
    }
  }

  public Connection open(Shell shell, Audience audience) {
    Optional<String> ofVariables = variable(shell, "QUORATE_URL").map(GatewayUrl::of);
    Optional<String> address = Optional.ofNullable(url).map(GatewayUrl::of).or(() -> ofVariables);
    // If QUORATE_URL is set, QUORATE_TOKEN is for that cluster, so --context overrides both.
    boolean isOfAnother = context != null && shell.variable("QUORATE_URL").isPresent();
    Optional<String> token = isOfAnother ? Optional.empty() : selector(shell, "QUORATE_TOKEN");
    Optional<String> tokenFile =
        token.isPresent() ? Optional.empty() : variable(shell, "QUORATE_ISSUER_TOKEN_FILE");
    if (token.isEmpty() && tokenFile.isEmpty()) {
      return openContext(shell, audience, address);
    }
    String source = token.isPresent() ? "QUORATE_TOKEN" : "QUORATE_ISSUER_TOKEN_FILE";
    boolean namesContext = context != null || selector(shell, "QUORATE_CONTEXT").isPresent();
    Optional<Context> chosen =
        address.isPresent() && !namesContext ? Optional.empty() : choose(shell, audience);
    String server =
        address
            .or(() -> chosen.map(Context::url))
            .orElseThrow(() -> CliException.usage(source + " needs QUORATE_URL or --url"));
    UsageChecks.check(
        ofVariables.isEmpty() || GatewayUrl.isSame(server, ofVariables.get()),
        "%s is for the gateway in QUORATE_URL, not for %s; change that variable instead of giving --url"
            .formatted(source, server));
    UsageChecks.check(
        address.isPresent()
            || new ContextFile(shell.configDirectory())
                .read().all().stream().allMatch(other -> GatewayUrl.isSame(other.url(), server)),
        "%s needs QUORATE_URL or --url, because your contexts are of several gateways"
            .formatted(source));
    String trusted = trusted(shell, chosen);
    Optional<String> named = variable(shell, "QUORATE_TENANT");
    if (namesContext) {
      Context meant = chosen.orElseThrow();
      UsageChecks.check(
          context != null
              || (GatewayUrl.isSame(server, meant.url())
                  && named.orElse(meant.tenant()).equals(meant.tenant())),
          "QUORATE_CONTEXT names a context of %s at %s, but %s is for another tenant or gateway; unset one of them"
              .formatted(meant.tenant(), meant.url(), source));
      named = Optional.of(meant.tenant());
    }
    String tenant =
        named.or(() -> chosen.map(Context::tenant)).orElse(token.isPresent() ? "token" : "default");
    if (tokenFile.isPresent()) {
      identity = "the token in QUORATE_ISSUER_TOKEN_FILE, for tenant " + tenant;
      usesTokenFileVariable = true;
      QuorateClient client = build(server, trusted, byFile(tokenFile.get(), tenant), timeout());
      return new Connection(client, tenant + "@" + server, trusted);
    }
    identity = "the token in QUORATE_TOKEN";
    TokenStore tokens = TokenStore.of(Tokens.of(token.orElseThrow()));
    boolean checksTenant = named.isPresent() && audience != Audience.STAFF;
    QuorateClient client =
        build(
            server,
            trusted,
            builder -> (checksTenant ? builder.requireTenant(tenant) : builder).tokens(tokens),
            timeout());
    ApiKeyWarning.check(shell, client, token.orElseThrow());
    return new Connection(client, tenant + "@" + server, trusted);
  }

  private Connection openContext(Shell shell, Audience audience, Optional<String> address) {
    Optional<Context> found = choose(shell, audience);
    Context chosen = found.orElseThrow(() -> notSignedIn(address.orElse("http://127.0.0.1:8080")));
    String server = address.orElse(chosen.url());
    if (context == null && address.isPresent() && !GatewayUrl.isSame(server, chosen.url())) {
      throw new CliException(
          ExitCode.NOT_ALLOWED,
          "context %s is signed in at %s, not at %s; choose another with --context, or sign in with: quorate login %3$s"
              .formatted(chosen.name(), chosen.url(), server));
    }
    String tenant = variable(shell, "QUORATE_TENANT").orElse(chosen.tenant());
    // A command for operators names the tenant that it changes.
    if (!tenant.equals(chosen.tenant()) && !(audience == Audience.STAFF && chosen.staff())) {
      throw new CliException(
          ExitCode.NOT_ALLOWED,
          "QUORATE_TENANT is %s, but context %s is for tenant %s; choose a context with --context, or unset the variable"
              .formatted(tenant, chosen.name(), chosen.tenant()));
    }
    identity =
        "user %s of tenant %s (context %s)"
            .formatted(chosen.username(), chosen.tenant(), chosen.name());
    signedIn = chosen;
    isSystemByAccident =
        chosen.staff()
            && context == null
            && selector(shell, "QUORATE_CONTEXT").isEmpty()
            && choose(shell, Audience.DATA).filter(other -> !other.staff()).isPresent();
    withoutKeys = audience == Audience.DATA && chosen.staff() ? chosen : null;
    String trusted = trusted(shell, found);
    otherCa = Objects.equals(trusted, chosen.ca()) ? null : trusted;
    ContextFile file = new ContextFile(shell.configDirectory());
    QuorateClient client =
        chosen.issuerTokenFile() != null
            ? build(server, trusted, byFile(chosen.issuerTokenFile(), chosen.tenant()), timeout())
            : build(server, trusted, new ContextTokens(file, chosen, shell::say), timeout());
    ApiKeyWarning.check(shell, client, chosen.refreshToken());
    return new Connection(client, chosen.tenant() + "@" + server, trusted);
  }

  private @Nullable String trusted(Shell shell, Optional<Context> chosen) {
    return Optional.ofNullable(ca)
        .or(() -> shell.variable("QUORATE_CA").filter(_ -> context == null))
        .or(() -> chosen.map(Context::ca))
        .orElse(null);
  }

  /** Reads a selector, unless --context is given: the variable may be for another cluster. */
  private Optional<String> variable(Shell shell, String name) {
    return context == null ? selector(shell, name) : Optional.empty();
  }

  /**
   * Reads a variable that selects a gateway, a tenant or a credential. An empty one comes from a
   * script whose own file or variable is missing, and the default may be a production cluster.
   */
  static Optional<String> selector(Shell shell, String name) {
    UsageChecks.check(!"".equals(shell.env().get(name)), name + " is empty; set it, or unset it");
    return shell.variable(name);
  }

  private Optional<Context> choose(Shell shell, Audience audience) {
    Contexts contexts = new ContextFile(shell.configDirectory()).read();
    Optional<String> name =
        Optional.ofNullable(context).or(() -> selector(shell, "QUORATE_CONTEXT"));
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
