package io.quorate.cli.identity;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.context.ApiKeyWarning;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.ApiKeyLabel;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate api-key}: credentials for programs. */
@Command(
    name = "api-key",
    header = "Create and revoke API keys, with which programs sign in.",
    footer = {
      "  quorate api-key create nightly --user ada > nightly.key",
      "  quorate login http://127.0.0.1:8080 --api-key-file nightly.key",
      "  quorate api-key list"
    })
public final class ApiKeyCommand extends CommandGroup {
  @Command(
      name = "create",
      header = "Create an API key; it is printed only once.",
      footer = {
        "  quorate api-key create nightly --user ada > nightly.key",
        "  quorate api-key create report --user ada --role reader --expires-in 30d"
      })
  void create(
      @Mixin ResultOptions options,
      @Mixin TenantOption tenant,
      @Parameters(paramLabel = "NAME", description = "Name of the key.") String name,
      @Option(
              names = "--user",
              required = true,
              paramLabel = "NAME",
              description = "The user whose rights it has.")
          String user,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              description = "Limit the key to this role of the user; can be repeated.")
          @Nullable List<String> roles,
      @Option(
              names = "--expires-in",
              paramLabel = "TIME",
              defaultValue = "90d",
              description = "Time to live, such as 30d, or \"never\" (default: ${DEFAULT-VALUE}).")
          String expiresIn) {
    ApiKeyInfo made =
        tenant
            .chosen(options)
            .createApiKey(name, user, roles == null ? List.of() : roles, expiresIn);
    options.print(made, key -> Objects.requireNonNullElse(key.apiKey(), key.id()));
  }

  @Command(
      name = "list",
      header = "List the API keys, without their secrets.",
      footer = "  quorate api-key list")
  void list(@Mixin ResultOptions options, @Mixin TenantOption tenant) {
    Table<ApiKeyInfo> table =
        Table.of(ApiKeyInfo.class)
            .text("ID", ApiKeyInfo::id)
            .text("NAME", ApiKeyInfo::name)
            .text("USER", ApiKeyInfo::username)
            .text("ROLES", key -> key.roles().isEmpty() ? "all" : String.join(",", key.roles()))
            .text("LAST USED", key -> Objects.requireNonNullElse(key.lastUsedAt(), "never"))
            .text("EXPIRES", key -> Objects.requireNonNullElse(key.expiresAt(), "never"));
    List<ApiKeyInfo> keys = tenant.identities(options).apiKeys();
    options.print(table, keys);
    shell.out().flush();
    for (ApiKeyInfo key : keys) {
      if (key.expiresAt() != null) {
        ApiKeyWarning.print(shell, new ApiKeyLabel(key.name(), Instant.parse(key.expiresAt())));
      }
    }
  }

  @Command(
      name = "revoke",
      header = "Revoke an API key and its tokens.",
      footer = "  quorate api-key revoke 2k0123456789abcdef")
  void revoke(
      @Mixin GatewayOptions options,
      @Mixin TenantOption tenant,
      @Parameters(paramLabel = "ID", description = "The id, as shown by quorate api-key list.")
          String id) {
    tenant.identities(options).deleteApiKey(id);
    options.awaitRevocation();
  }
}
