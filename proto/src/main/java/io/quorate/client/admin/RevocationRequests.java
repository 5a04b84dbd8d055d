package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The request that shows whether changes of rights have reached all servers. */
public interface RevocationRequests {

  @RequiredPermission(Permission.USERS_MANAGE)
  @AdminRoute(
      value = "GET /admin/v1/unconfirmed-servers",
      summary = "List the servers that may still accept revoked rights",
      description =
          "Waits up to two seconds for them. A server leaves the list when it confirms the changes,"
              + " or when its lease on the catalog runs out, so that it serves no client.")
  record ListUnconfirmedServers(
      @Schema("That of an earlier response; absent: all changes so far") @Nullable Long revision)
      implements AdminRequest<UnconfirmedServers> {}

  /** The servers that may lack a change of rights. */
  record UnconfirmedServers(
      @Schema("Of the catalog; the list covers the changes up to it") long revision,
      @Schema("Only staff see their names") List<String> servers,
      @Schema("After this time, each of them has the changes or serves no client")
          long remainingMs) {
    public UnconfirmedServers {
      servers = List.copyOf(servers);
    }
  }
}
