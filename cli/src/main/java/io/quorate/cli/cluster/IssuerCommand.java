package io.quorate.cli.cluster;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
    header = "Manage external token issuers (OpenID Connect), as staff.",
    footer = {
      "  quorate issuer list",
      "  quorate issuer set corp --issuer-url https://login.example.com --audience quorate \\",
      "    --grant groups=data-team:default:writer"
    })
public final class IssuerCommand extends CommandGroup {
  @Command(name = "list", header = "List the issuers.", footer = "  quorate issuer list")
  void list(@Mixin ResultOptions options) {
    Table<IssuerInfo> table =
        Table.of(IssuerInfo.class)
            .text("ISSUER", IssuerInfo::name)
            .text("URL", IssuerInfo::url)
            .text("AUDIENCE", IssuerInfo::audience)
            .text("GRANTS", IssuerCommand::grants)
            .text("SIGN-ON", issuer -> issuer.singleSignOn() ? "yes" : "no");
    options.print(table, options.admin().issuers());
  }

  private static String grants(IssuerInfo issuer) {
    return issuer.grants().stream()
        .map(
            grant ->
                "%s=%s:%s:%s"
                    .formatted(
                        grant.claim(),
                        grant.value(),
                        grant.tenant(),
                        String.join(",", grant.roles())))
        .collect(Collectors.joining(" "));
  }

  @Command(
      name = "set",
      header = "Create or replace an issuer.",
      description = {
        "A grant gives the roles to tokens whose claim equals the value, or is a list that",
        "contains it. Each gateway must allow the issuer's host in auth.issuer_hosts: see",
        "docs/ACCESS.md."
      },
      footer = {
        "  quorate issuer set corp --issuer-url https://login.example.com --audience quorate \\",
        "    --grant groups=data-team:default:writer --grant groups=ops:system:operator"
      })
  void set(
      @Mixin ResultOptions options,
      @Parameters(paramLabel = "NAME", description = "The issuer.") String name,
      @Option(
              names = "--issuer-url",
              paramLabel = "URL",
              required = true,
              description = "The \"iss\" claim of its tokens.")
          String url,
      @Option(
              names = "--audience",
              paramLabel = "NAME",
              required = true,
              description = "The required \"aud\" claim.")
          String audience,
      @Option(
              names = "--username-claim",
              paramLabel = "CLAIM",
              defaultValue = "sub",
              description = "The claim with the user name (default: ${DEFAULT-VALUE}).")
          String usernameClaim,
      @Option(
              names = "--grant",
              paramLabel = "CLAIM=VALUE:TENANT:ROLE,...",
              converter = GrantConverter.class,
              description = "Roles for tokens with this claim; can be repeated.")
          @Nullable List<IssuerInfo.Grant> grants,
      @Option(
              names = "--single-sign-on",
              description =
                  "Offer it in the web UI and to `login --sso`; the audience is the client id.")
          boolean singleSignOn,
      @Option(
              names = "--scope",
              paramLabel = "SCOPE",
              split = ",",
              description = "Scopes to request besides openid (default: profile,email).")
          @Nullable List<String> scopes) {
    options.print(
        options
            .admin()
            .call(
                new PutIssuer(
                    name,
                    url,
                    audience,
                    usernameClaim,
                    grants == null ? List.of() : grants,
                    singleSignOn,
                    scopes == null ? List.of() : scopes,
                    false,
                    null,
                    null)),
        issuer -> issuer.name() + ": " + issuer.url() + " " + grants(issuer));
  }

  @Command(
      name = "delete",
      header = "Delete an issuer; its tokens are rejected.",
      footer = "  quorate issuer delete corp")
  void delete(
      @Mixin GatewayOptions options,
      @Parameters(paramLabel = "NAME", description = "The issuer.") String name) {
    options.admin().deleteIssuer(name);
  }

  /** Parses {@code CLAIM=VALUE:TENANT:ROLE,...}. Only the value may contain colons. */
  static final class GrantConverter implements ITypeConverter<IssuerInfo.Grant> {
    private static final Pattern FORM = Pattern.compile("([^=]+)=(.+):([^:]+):([^:]+)");

    @Override
    public IssuerInfo.Grant convert(String text) {
      Matcher parts = FORM.matcher(text);
      if (!parts.matches()) {
        throw new TypeConversionException("\"" + text + "\" is not CLAIM=VALUE:TENANT:ROLE,...");
      }
      return new IssuerInfo.Grant(
          parts.group(1), parts.group(2), parts.group(3), List.of(parts.group(4).split(",")));
    }
  }
}
