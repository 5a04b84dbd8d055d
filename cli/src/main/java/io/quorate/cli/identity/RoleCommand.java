package io.quorate.cli.identity;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CommandGroup;
import io.quorate.cli.ConditionalUpdate;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Table;
import io.quorate.client.Admin;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.RoleInfo;
import io.quorate.client.admin.RoleRequests.GetRole;
import io.quorate.client.admin.RoleRequests.ReplaceRole;
import io.quorate.client.admin.RoleRequests.RoleDefinition;
import io.quorate.proto.admin.ApiJson;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate role}: manages a tenant's custom roles. */
@Command(
    name = "role",
    header = "Manage roles that grant access to keys, as an owner or operator.",
    footer = {
      "  quorate role create billing --read prices/ --read billing/ --write billing/",
      "  quorate role list",
      "  quorate role show billing"
    })
public final class RoleCommand extends CommandGroup {
  /** The role that a command acts on. */
  static final class RoleArgument extends TenantOption {
    @Parameters(paramLabel = "NAME", description = "The role.")
    String name;
  }

  @Command(
      name = "create",
      header = "Create a role.",
      description = "The role grants access to these keys and to no others.",
      footer = {
        "  quorate role create auditor --read-all",
        "  quorate role create deployer --lock deploy",
        "  quorate role create first-half --read-range a n"
      })
  void create(@Mixin ResultOptions options, @Mixin RoleArgument role, @Mixin GrantOptions grants) {
    show(options, role.admin(options).createRole(role.tenant, role.name, grants.grants(shell)));
  }

  @Command(
      name = "update",
      header = "Replace the grants of a role, or add to them.",
      description = "Takes effect within seconds, also in existing sessions.",
      footer = {
        "  quorate role update billing --read billing/",
        "  quorate role update billing --add --lock deploy"
      })
  void update(
      @Mixin ResultOptions options,
      @Mixin RoleArgument role,
      @Mixin GrantOptions grants,
      @Option(names = "--add", description = "Keep the role's current grants.") boolean adds) {
    Admin admin = role.admin(options);
    List<GrantInfo> given = grants.grants(shell);
    List<GrantInfo> removed =
        ConditionalUpdate.retried(() -> replace(options, admin, role, given, adds));
    shell.out().flush();
    removed.forEach(grant -> shell.say("removed: " + RecordFormatter.grant(grant)));
    if (!removed.isEmpty()) {
      shell.say("note: an update replaces all grants of the role, unless you give --add");
      options.awaitRevocation();
    }
  }

  /** Changes the role unless another request does so first, and returns the removed rights. */
  private static List<GrantInfo> replace(
      ResultOptions options, Admin admin, RoleArgument role, List<GrantInfo> given, boolean adds) {
    RoleDefinition current = admin.call(new GetRole(role.name, role.tenant));
    List<GrantInfo> before = current.info().grants();
    List<GrantInfo> after =
        adds
            ? Stream.concat(before.stream(), RoleGrants.missing(given, before).stream()).toList()
            : given;
    List<KeyGrant> grants = after.stream().map(KeyGrant::of).toList();
    show(
        options,
        admin.call(new ReplaceRole(role.name, grants, role.tenant, current.etag())).info());
    return RoleGrants.missing(before, after);
  }

  @Command(
      name = "list",
      header = "List the custom roles of a tenant.",
      footer = {"  quorate role list", "  quorate role list --tenant default"})
  void list(@Mixin ResultOptions options, @Mixin TenantOption scope) {
    Table<RoleInfo> table =
        Table.<RoleInfo>of(RoleCommand::json)
            .text("ROLE", RoleInfo::name)
            .text("CREATED", RoleInfo::createdAt)
            .text("ALLOWS", role -> grants(role, "; "));
    options.print(table, scope.admin(options).roles(scope.tenant));
  }

  @Command(name = "show", header = "Show a role.", footer = "  quorate role show billing")
  void show(@Mixin ResultOptions options, @Mixin RoleArgument role) {
    show(options, role.admin(options).role(role.tenant, role.name));
  }

  @Command(
      name = "delete",
      header = "Delete a role that no user has.",
      footer = "  quorate role delete billing")
  void delete(@Mixin GatewayOptions options, @Mixin RoleArgument role) {
    role.admin(options).deleteRole(role.tenant, role.name);
    options.awaitRevocation();
  }

  private static void show(ResultOptions options, RoleInfo role) {
    options.print(json(role), json -> text(role));
  }

  private static String text(RoleInfo role) {
    return role.name() + " may " + grants(role, "\n" + " ".repeat(role.name().length() + 5));
  }

  private static String grants(RoleInfo role, String separator) {
    return role.grants().stream()
        .map(RecordFormatter::grant)
        .collect(Collectors.joining(separator));
  }

  /** Returns the role in the API's JSON format. */
  private static JsonNode json(RoleInfo role) {
    return ApiJson.MAPPER.valueToTree(
        new RoleDefinition(
            role.name(), role.grants().stream().map(KeyGrant::of).toList(), role.createdAt()));
  }
}
