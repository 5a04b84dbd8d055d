package io.quorate.cli.issuer;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.ConditionalUpdate;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.Admin;
import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerInfo.Grant;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import io.quorate.client.admin.IssuerRequests.UpdateIssuer;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code quorate issuer}: OpenID Connect issuers whose tokens are exchanged for ours. */
@Command(
    name = "issuer",
    header = "Manage external token issuers (OpenID Connect), as an operator.",
    footer = {
      "  quorate issuer list",
      "  quorate issuer create corp --issuer-url https://login.example.com --audience quorate",
      "  quorate issuer update corp --add-grant groups=data-team:default:writer"
    })
public final class IssuerCommand extends CommandGroup {
  private static final String GRANT = "CLAIM=VALUE:TENANT:ROLE,...";
  private static final String URL = "The \"iss\" claim of its tokens.";
  private static final String AUDIENCE = "The required \"aud\" claim.";
  private static final String SIGN_ON =
      "Offer it in the web UI and to `login --sso`; the audience is the client id.";
  private static final String SCOPES = "Scopes to request besides openid (default: profile,email).";

  private static final String OTHER_NAMES =
      "warning: another claim gives users other names; disable blocked users again by those names";

  /** The most grants in one line of text. */
  private static final int MAX_LISTED = 100;

  /** The options that define a whole issuer. */
  static final class Definition {
    @Option(names = "--issuer-url", paramLabel = "URL", required = true, description = URL)
    String url = "";

    @Option(names = "--audience", paramLabel = "NAME", required = true, description = AUDIENCE)
    String audience = "";

    @Option(
        names = "--username-claim",
        paramLabel = "CLAIM",
        description = "The claim with the user name (default: the present one, or sub).")
    @Nullable String usernameClaim;

    @Option(
        names = "--grant",
        paramLabel = GRANT,
        converter = GrantConverter.class,
        description = "Roles for tokens with this claim; can be repeated.")
    List<Grant> grants = new ArrayList<>();

    @Option(names = "--single-sign-on", description = SIGN_ON)
    boolean singleSignOn;

    @Option(names = "--scope", paramLabel = "SCOPE", split = ",", description = SCOPES)
    List<String> scopes = new ArrayList<>();

    PutIssuer request(String name, @Nullable String ifMatch, @Nullable String ifNoneMatch) {
      return new PutIssuer(
          name,
          url,
          audience,
          usernameClaim,
          grants,
          singleSignOn,
          scopes,
          false,
          ifMatch,
          ifNoneMatch);
    }
  }

  @Command(name = "list", header = "List the issuers.", footer = "  quorate issuer list")
  void list(@Mixin ResultOptions options) {
    Table<IssuerInfo> table =
        Table.of(IssuerInfo.class)
            .text("ISSUER", IssuerInfo::name)
            .text("URL", IssuerInfo::url)
            .text("AUDIENCE", IssuerInfo::audience)
            .text("SIGN-ON", issuer -> issuer.singleSignOn() ? "yes" : "no")
            .withNote(issuer -> issuer.grants().isEmpty() ? "no grants" : text(issuer.grants()));
    List<IssuerInfo> issuers = options.admin().issuers();
    options.print(table, issuers);
    issuers.forEach(this::warn);
  }

  @Command(
      name = "show",
      header = "Show an issuer's settings and all its grants.",
      footer = "  quorate issuer show corp")
  void show(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "NAME", description = "The issuer.") String name) {
    IssuerInfo issuer =
        find(options.admin(), name)
            .orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no issuer " + name));
    options.print(issuer, IssuerCommand::details);
    warn(issuer);
  }

  private static String details(IssuerInfo issuer) {
    return """
    issuer:          %s
    url:             %s
    audience:        %s
    username claim:  %s
    single sign-on:  %s
    scopes:          %s
    grants:          %s\
    """
            .formatted(
                issuer.name(),
                issuer.url(),
                issuer.audience(),
                issuer.usernameClaim(),
                issuer.singleSignOn() ? "yes" : "no",
                issuer.scopes().isEmpty() ? "profile,email" : String.join(",", issuer.scopes()),
                issuer.grants().size())
        + issuer.grants().stream()
            .map(grant -> "\n  " + grant.text())
            .collect(Collectors.joining());
  }

  @Command(
      name = "create",
      header = "Create an issuer; fail if the name is taken.",
      description = {
        "A grant gives the roles to tokens whose claim equals the value, or is a list that",
        "contains it. Each gateway must allow the issuer's host in auth.issuer_hosts: see",
        "docs/operating/SSO.md."
      },
      footer = {
        "  quorate issuer create corp --issuer-url https://login.example.com --audience quorate \\",
        "    --grant groups=data-team:default:writer --grant groups=ops:system:operator"
      })
  void create(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "NAME", description = "The issuer.") String name,
      @Mixin Definition definition) {
    try {
      print(options, options.admin().call(definition.request(name, null, "*")));
    } catch (QuorateException e) {
      throw e.code() == ErrorCode.PRECONDITION_FAILED
          ? e.code()
              .error("issuer %s exists; change it with quorate issuer update".formatted(name), e)
          : e;
    }
  }

  @Command(
      name = "update",
      header = "Change an issuer's settings, or add and remove grants.",
      description = "What you leave out stays as it is.",
      footer = {
        "  quorate issuer update corp --add-grant groups=search-team:search:owner",
        "  quorate issuer update corp --remove-grant groups=data-team:default:writer",
        "  quorate issuer update corp --single-sign-on --scope profile,email,groups"
      })
  void update(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "NAME", description = "The issuer.") String name,
      @Option(names = "--issuer-url", paramLabel = "URL", description = URL) @Nullable String url,
      @Option(names = "--audience", paramLabel = "NAME", description = AUDIENCE)
          @Nullable String audience,
      @Option(
              names = "--username-claim",
              paramLabel = "CLAIM",
              description = "The claim with the user name.")
          @Nullable String usernameClaim,
      @Option(names = "--single-sign-on", negatable = true, description = SIGN_ON)
          @Nullable Boolean singleSignOn,
      @Option(names = "--scope", paramLabel = "SCOPE", split = ",", description = SCOPES)
          @Nullable List<String> scopes,
      @Option(
              names = "--remove-grant",
              paramLabel = GRANT,
              converter = GrantConverter.class,
              description = "Take these roles away; can be repeated.")
          @Nullable List<Grant> remove,
      @Option(
              names = "--add-grant",
              paramLabel = GRANT,
              converter = GrantConverter.class,
              description = "Give these roles; can be repeated.")
          @Nullable List<Grant> add) {
    if (Stream.of(url, audience, usernameClaim, singleSignOn, scopes, remove, add)
        .allMatch(Objects::isNull)) {
      throw QuorateException.invalid("nothing to change: give an option, such as --add-grant");
    }
    if (usernameClaim != null) {
      shell.say(OTHER_NAMES);
    }
    print(
        options,
        options
            .admin()
            .call(
                new UpdateIssuer(
                    name,
                    url,
                    audience,
                    usernameClaim,
                    singleSignOn,
                    scopes,
                    Objects.requireNonNullElse(remove, List.of()),
                    Objects.requireNonNullElse(add, List.of()),
                    false,
                    null)));
    options.awaitRevocation();
  }

  @Command(
      name = "set",
      header = "Create an issuer, or replace it with all its grants.",
      description = "To keep the other settings and grants, use `quorate issuer update`.",
      footer = {
        "  quorate issuer set corp --issuer-url https://login.example.com --audience quorate \\",
        "    --grant groups=data-team:default:writer --grant groups=ops:system:operator"
      })
  void set(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "NAME", description = "The issuer.") String name,
      @Mixin Definition definition) {
    Admin admin = options.admin();
    print(options, ConditionalUpdate.retried(() -> replace(admin, name, definition)));
    options.awaitRevocation();
  }

  /** The condition makes the warnings cover what other requests have just added. */
  private IssuerInfo replace(Admin admin, String name, Definition definition) {
    Optional<IssuerInfo> before = find(admin, name);
    IssuerInfo after = put(admin, name, definition, before.map(IssuerInfo::etag).orElse(null));
    before.ifPresent(old -> warnOfLosses(old, after));
    return after;
  }

  private static IssuerInfo put(
      Admin admin, String name, Definition definition, @Nullable String etag) {
    try {
      return admin.call(definition.request(name, etag, null));
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.CONFLICT || etag == null || !rejectsConditions(admin)) {
        throw e;
      }
      return admin.call(definition.request(name, null, null));
    }
  }

  /** Released gateways offer an issuer's tag even while the nodes are too old to check it. */
  private static boolean rejectsConditions(Admin admin) {
    Integer level = admin.cluster().formatLevel();
    return level != null && level < FormatLevel.SELF_SERVICE.number();
  }

  private void warnOfLosses(IssuerInfo before, IssuerInfo after) {
    for (Grant removed : Grant.missing(before.grants(), after.grants())) {
      shell.say("warning: removed the grant " + removed.text());
    }
    if (!before.usernameClaim().equals(after.usernameClaim())) {
      shell.say(OTHER_NAMES);
    }
    if (before.singleSignOn() && !after.singleSignOn()) {
      shell.say("warning: turned single sign-on off");
    }
  }

  @Command(
      name = "delete",
      header = "Delete an issuer with all its grants; its tokens are rejected.",
      footer = "  quorate issuer delete corp")
  void delete(
      @Mixin GatewayOptions options,
      @Parameters(paramLabel = "NAME", description = "The issuer.") String name) {
    options.admin().deleteIssuer(name);
    options.awaitRevocation();
  }

  private static Optional<IssuerInfo> find(Admin admin, String name) {
    return admin.issuers().stream().filter(issuer -> issuer.name().equals(name)).findFirst();
  }

  private void print(ResultOptions options, IssuerInfo issuer) {
    options.print(issuer, one -> one.name() + ": " + one.url() + " " + text(one.grants()));
    warn(issuer);
  }

  private void warn(IssuerInfo issuer) {
    if (issuer.warning() != null) {
      shell.say("warning: nobody can sign in through " + issuer.name() + ": " + issuer.warning());
    }
  }

  private static String text(List<Grant> grants) {
    return grants.size() > MAX_LISTED
        ? grants.size() + " grants"
        : grants.stream().map(Grant::text).collect(Collectors.joining(" "));
  }

  /** Parses {@code CLAIM=VALUE:TENANT:ROLE,...}. Only the value may contain colons. */
  static final class GrantConverter implements ITypeConverter<Grant> {
    private static final Pattern FORM = Pattern.compile("([^=]+)=(.+):([^:]+):([^:]+)");

    @Override
    public Grant convert(String text) {
      Matcher parts = FORM.matcher(text);
      if (!parts.matches()) {
        throw new TypeConversionException("\"" + text + "\" is not CLAIM=VALUE:TENANT:ROLE,...");
      }
      return new Grant(
          parts.group(1), parts.group(2), parts.group(3), List.of(parts.group(4).split(",")));
    }
  }
}
