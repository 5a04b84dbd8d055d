package io.quorate.cli.identity;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Table;
import io.quorate.client.Identities;
import io.quorate.client.admin.UserInfo;
import io.quorate.client.admin.UserRequests.TenantGrant;
import io.quorate.model.access.ExternalAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate user}: the users of a tenant. */
@Command(
    name = "user",
    header = "Manage the users of a tenant, as its owner or an operator.",
    footer = {
      "  quorate user create ada --role writer",
      "  quorate user list",
      "  quorate user disable ada"
    })
public final class UserCommand extends CommandGroup {
  /** The user that a command acts on. */
  static final class UserArgument extends TenantOption {
    @Parameters(paramLabel = "NAME", description = "The user.")
    String name;
  }

  /** The roles that replace those of a user. */
  static final class NewRoles {
    @Option(
        names = "--role",
        required = true,
        paramLabel = "ROLE",
        description = "A role that the user gets; can be repeated.")
    List<String> roles = new ArrayList<>();

    @Option(
        names = "--no-roles",
        required = true,
        description = "Remove all roles. The user can then only sign in.")
    boolean isEmpty;
  }

  @Command(
      name = "create",
      header = "Create a user; prints a one-time password.",
      description = {
        "The user replaces the one-time password at the first login. With --password-file,",
        "that password is set instead. A service account has no password, only API keys."
      },
      footer = {
        "  quorate user create ada --role writer",
        "  quorate user create nightly --role reader --service-account"
      })
  void create(
      @Mixin ResultOptions options,
      @Mixin UserArgument user,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description =
                  "owner, writer, reader, backup or a role of the tenant; can be repeated.")
          List<String> roles,
      @Option(
              names = "--password-file",
              paramLabel = "FILE",
              description = "Set the password to the first line of a file.")
          @Nullable Path passwordFile,
      @Option(
              names = "--service-account",
              description = "Create an account for a program, without a password.")
          boolean isService)
      throws IOException {
    shell.warnIfIgnored(
        isService && passwordFile != null, "--password-file", "a service account has no password");
    // Of the built-in roles, only this one exists in both kinds of tenant.
    Identities users = roles.contains("backup") ? user.chosen(options) : user.identities(options);
    UserInfo made =
        isService
            ? users.createServiceAccount(user.name, roles)
            : users.createUser(
                user.name, roles, passwordFile == null ? null : shell.readSecret(passwordFile));
    show(options, made);
  }

  @Command(
      name = "list",
      header = "List the users.",
      footer = {"  quorate user list", "  quorate user list --tenant default"})
  void list(@Mixin ResultOptions options, @Mixin TenantOption tenant) {
    Table<UserInfo> table =
        Table.of(UserInfo.class)
            .text("USER", UserInfo::username)
            .text("ROLES", user -> roles(user, ","))
            .text("STATE", UserCommand::state)
            .text("CREATED", UserInfo::createdAt)
            .text("DISPLAY NAME", UserInfo::displayName);
    options.print(table, tenant.identities(options).users());
  }

  @Command(
      name = "grants",
      header = "List who gets access through single sign-on or an issuer's tokens.",
      description = "Only operators can change grants, with `quorate issuer update`.",
      footer = {"  quorate user grants", "  quorate user grants --tenant default"})
  void grants(@Mixin ResultOptions options, @Mixin TenantOption tenant) {
    Table<TenantGrant> table =
        Table.of(TenantGrant.class)
            .text("ISSUER", TenantGrant::issuer)
            .text("CLAIM", TenantGrant::claim)
            .text("VALUE", TenantGrant::value)
            .text("ROLES", grant -> String.join(",", grant.roles()));
    options.print(table, tenant.identities(options).grants());
  }

  @Command(name = "show", header = "Show a user.", footer = "  quorate user show ada")
  void show(@Mixin ResultOptions options, @Mixin UserArgument user) {
    show(options, user.identities(options).user(user.name));
  }

  @Command(
      name = "update",
      header = "Replace the roles of a user.",
      description =
          "Takes effect at once: the user's access tokens are revoked, and clients refresh them.",
      footer = {"  quorate user update ada --role reader", "  quorate user update ada --no-roles"})
  void update(
      @Mixin ResultOptions options,
      @Mixin UserArgument user,
      @ArgGroup(multiplicity = "1") NewRoles wanted) {
    show(
        options,
        user.chosen(options).setRoles(user.name, wanted.isEmpty ? List.of() : wanted.roles));
    options.awaitRevocation();
  }

  @Command(
      name = "password",
      header = "Reset a user's password; prints a one-time password.",
      description = {
        "Ends all sessions of the user. To change your own password: quorate login",
        "--new-password"
      },
      footer = "  quorate user password ada")
  void password(@Mixin ResultOptions options, @Mixin UserArgument user) {
    show(options, user.chosen(options).resetPassword(user.name));
    options.awaitRevocation();
  }

  @Command(
      name = "disable",
      header = "Disable a user and end all sessions.",
      description = {
        "A user of an issuer is named ISSUER:NAME, can be disabled before the first sign-in, and",
        "is listed while disabled. A local owner's restored copies are deleted."
      },
      footer = {"  quorate user disable ada", "  quorate user disable corp:ada@example.com"})
  void disable(@Mixin ResultOptions options, @Mixin UserArgument user) {
    show(options, user.chosen(options).setDisabled(user.name, true));
    options.awaitRevocation();
  }

  @Command(
      name = "enable",
      header = "Enable a disabled user.",
      footer = "  quorate user enable ada")
  void enable(@Mixin ResultOptions options, @Mixin UserArgument user) {
    show(options, user.chosen(options).setDisabled(user.name, false));
  }

  @Command(
      name = "delete",
      header = "Delete a user with all sessions and API keys.",
      footer = {"  quorate user delete ada", "  quorate user delete ada --yes"})
  void delete(
      @Mixin GatewayOptions options,
      @Mixin UserArgument user,
      @Mixin Confirmation confirmation,
      @Mixin DryRun dryRun) {
    if (ExternalAccess.isUser(user.name)) {
      throw CliException.conflict(
          "a user of an issuer can't be deleted here; use `quorate user disable` or `quorate user enable`");
    }
    if (dryRun.isRequested()) {
      var _ = user.chosen(options).user(user.name); // Fails for an unknown user.
    }
    dryRun.confirm(
        shell,
        confirmation,
        "This deletes user " + user.name + " and all API keys of that user.",
        user.name);
    user.chosen(options).deleteUser(user.name);
    options.awaitRevocation();
  }

  private void show(ResultOptions options, UserInfo user) {
    options.print(user, UserCommand::text);
    if (user.warning() != null) {
      shell.say("warning: " + user.warning());
    }
    if (user.oneTimePassword() != null) {
      if (shell.out().checkError()) {
        throw CliException.error(
            "the one-time password of %s is set, but could not be printed; reset it again, as \"A password is lost\" in docs/operating/ACCESS.md describes"
                .formatted(user.username()));
      }
      shell.say(
          "This is a one-time password. %s replaces it by: quorate login URL --tenant %s --user %1$s"
              .formatted(user.username(), user.tenant()));
    }
  }

  /** Formats a user. If there is a one-time password, it is the only output. */
  private static String text(UserInfo user) {
    return user.oneTimePassword() != null
        ? user.oneTimePassword()
        : "%s of tenant %s (%s), %s"
            .formatted(
                RecordFormatter.user(user.username(), user.displayName()),
                user.tenant(),
                roles(user, ", "),
                state(user));
  }

  private static String roles(UserInfo user, String separator) {
    return ExternalAccess.isUser(user.username())
        ? "by grants"
        : String.join(separator, user.roles());
  }

  private static String state(UserInfo user) {
    if (user.disabled()) {
      return "disabled";
    }
    if (user.serviceAccount()) {
      return "service account";
    }
    return user.oneTimePasswordUntil() == null ? "active" : "has to choose a password";
  }
}
