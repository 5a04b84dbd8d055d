package io.quorate.gateway.admin.tenant;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.client.admin.VersionRuleRequests.DeleteVersionRule;
import io.quorate.client.admin.VersionRuleRequests.ListVersionRules;
import io.quorate.client.admin.VersionRuleRequests.SetVersionRule;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ChangeVersionRuleRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.util.List;

/**
 * Actions on a tenant's rules for keeping versions. A gateway adds the rules to its writes, so a
 * change completes when this gateway's catalog has it.
 */
public record VersionRuleActions(CatalogSource catalogs, CatalogClient client) {
  public void mount(ActionRoutes routes) {
    routes.serve(ListVersionRules.class, this::list);
    routes.serve(SetVersionRule.class, this::set);
    routes.serve(
        DeleteVersionRule.class,
        call ->
            submit(
                    call,
                    change(call, call.request().tenant(), call.request().prefix()),
                    CatalogChange.newBuilder())
                .mapEmpty());
  }

  /** Reads at the catalog's leader, which has the changes of other gateways too. */
  private Future<List<VersionRuleInfo>> list(Call<ListVersionRules> call) {
    TenantRecord known = catalogs.tenantOf(call.caller(), call.request().tenant());
    return client
        .tenant(known.getName())
        .map(found ->
            found
                .filter(tenant -> tenant.getTenantId() == known.getTenantId())
                .map(VersionRuleRecords::infos)
                .orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such tenant")));
  }

  private Future<VersionRuleInfo> set(Call<SetVersionRule> call) {
    SetVersionRule rule = call.request();
    return submit(
            call,
            change(call, rule.tenant(), rule.prefix()).setVersions(rule.versions()),
            ActionRoutes.conditional(rule.ifMatch(), rule.ifNoneMatch()))
        .map(new VersionRuleInfo(rule.prefix(), rule.versions()));
  }

  private ChangeVersionRuleRequest.Builder change(Call<?> call, String name, byte[] prefix) {
    TenantRecord tenant = catalogs.tenantOf(call.caller(), name);
    FormatLevel.AUTHORS.require(catalogs.current(), "keeping versions");
    return ChangeVersionRuleRequest.newBuilder()
        .setTenant(tenant.getName())
        .setTenantId(tenant.getTenantId())
        .setPrefix(ByteString.copyFrom(prefix));
  }

  private Future<CatalogChanged> submit(
      Call<?> call, ChangeVersionRuleRequest.Builder change, CatalogChange.Builder conditions) {
    return client.change(call.actor(), conditions.setChangeVersionRule(change));
  }
}
