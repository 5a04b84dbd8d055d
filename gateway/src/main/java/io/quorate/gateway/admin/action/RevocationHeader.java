package io.quorate.gateway.admin.action;

import io.quorate.client.admin.DefinitionRequests;
import io.quorate.client.admin.EtcdRequests;
import io.quorate.client.admin.IssuerRequests;
import io.quorate.client.admin.MachineRequests;
import io.quorate.client.admin.RoleRequests;
import io.quorate.client.admin.SharedCaRequests;
import io.quorate.client.admin.TenantRequests;
import io.quorate.client.admin.UserRequests;
import io.quorate.gateway.catalog.RevocationProgress;
import io.quorate.proto.admin.AdminAction;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerResponse;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The header by which a change that can end rights names the servers that have not confirmed it.
 */
public final class RevocationHeader {
  private static final Logger log = LoggerFactory.getLogger(RevocationHeader.class);

  public static final String NAME = "Quorate-Unconfirmed-Servers";
  public static final String MEANING =
      "The servers that may still accept rights which this change has ended, separated by commas; or `none`, or `unknown`";

  /** Keeps the header within the limits of proxies. */
  private static final int MAX_NAMED = 20;

  private static final Set<Class<?>> ACTIONS =
      Set.of(
          UserRequests.UpdateUser.class,
          UserRequests.ResetPassword.class,
          UserRequests.DeleteUser.class,
          UserRequests.DeleteApiKey.class,
          UserRequests.EndSessions.class,
          RoleRequests.ReplaceRole.class,
          RoleRequests.DeleteRole.class,
          IssuerRequests.PutIssuer.class,
          IssuerRequests.UpdateIssuer.class,
          IssuerRequests.DeleteIssuer.class,
          EtcdRequests.SetClientCas.class,
          SharedCaRequests.SetSharedCa.class,
          SharedCaRequests.DeleteSharedCa.class,
          SharedCaRequests.BindCommonName.class,
          SharedCaRequests.UnbindCommonName.class,
          TenantRequests.UpdateTenant.class,
          TenantRequests.SuspendTenant.class,
          TenantRequests.DeleteTenant.class,
          DefinitionRequests.PutDefinition.class,
          MachineRequests.RemoveMachine.class);

  private RevocationHeader() {}

  public static boolean isOf(AdminAction<?> action) {
    return ACTIONS.contains(action.request());
  }

  /** Sets the header after a short wait for the servers. Never fails, since the change is made. */
  static Future<?> add(
      HttpServerResponse response, RevocationProgress progress, boolean showsNames) {
    return Future.succeededFuture()
        .compose(_ -> progress.await(null, showsNames))
        .map(found -> found.servers().stream().limit(MAX_NAMED).toList())
        .map(servers -> servers.isEmpty() ? "none" : String.join(", ", servers))
        .onFailure(failure -> log.debug("revocation not confirmed", failure))
        .otherwise("unknown")
        .map(value -> response.putHeader(NAME, value));
  }
}
