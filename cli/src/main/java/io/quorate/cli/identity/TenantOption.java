package io.quorate.cli.identity;

import io.quorate.cli.context.ConnectionOptions.Audience;
import io.quorate.cli.context.GatewayOptions;
import io.quorate.client.Admin;
import io.quorate.client.Identities;
import io.quorate.client.QuorateClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The tenant that a command acts on: the caller's own or, for staff, any. */
public class TenantOption {
  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "For operators: the tenant (default: the context's).")
  public @Nullable String tenant;

  Identities identities(GatewayOptions options) {
    return tenant == null
        ? options.client(Audience.ANY).identities()
        : options.client(Audience.STAFF).identities(tenant);
  }

  /** For a change of rights, whose tenant must be no surprise. */
  Identities chosen(GatewayOptions options) {
    Identities identities = identities(options);
    if (tenant == null) {
      options.requireChosenTenant();
    }
    return identities;
  }

  Admin admin(GatewayOptions options) {
    return tenant == null ? options.client().admin() : options.admin();
  }

  public QuorateClient client(GatewayOptions options) {
    return tenant == null ? options.client() : options.client(Audience.STAFF);
  }

  /** The named tenant, or else the caller's. */
  public String name(QuorateClient client) {
    return tenant == null ? client.auth().whoami().tenant() : tenant;
  }
}
