package io.quorate.gateway.etcd;

import io.quorate.client.admin.SharedCaRequests.BindCommonName;
import io.quorate.client.admin.SharedCaRequests.CaBindingInfo;
import io.quorate.client.admin.SharedCaRequests.DeleteSharedCa;
import io.quorate.client.admin.SharedCaRequests.ListSharedCas;
import io.quorate.client.admin.SharedCaRequests.SetSharedCa;
import io.quorate.client.admin.SharedCaRequests.SharedCaInfo;
import io.quorate.client.admin.SharedCaRequests.UnbindCommonName;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.SharedCaChange;
import io.quorate.internal.v1.SharedCaRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.SharedCas;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** {@code /admin/v1/etcd/shared-cas}: the client CAs that serve many tenants. */
record SharedCaActions(CatalogSource catalogs, CatalogClient client) {
  void serve(ActionRoutes routes) {
    routes.serve(
        ListSharedCas.class,
        call ->
            Future.succeededFuture(
                SharedCas.of(catalogs.tenants()).all().stream().map(this::describe).toList()));
    routes.serve(SetSharedCa.class, this::set);
    routes.serve(
        DeleteSharedCa.class,
        call -> change(call, named(call.request().authority()).setDelete(true)).mapEmpty());
    routes.serve(BindCommonName.class, this::bind);
    routes.serve(
        UnbindCommonName.class,
        call ->
            change(call, named(call.request().authority()).setUnbind(call.request().name()))
                .mapEmpty());
  }

  private Future<SharedCaInfo> set(Call<SetSharedCa> call) {
    SetSharedCa request = call.request();
    SharedCaChange.Put.Builder put =
        SharedCaChange.Put.newBuilder()
            .addAllCertificates(EtcdAccessRoutes.certificates(request.pem()))
            .setTakeOver(Boolean.TRUE.equals(request.takeOver()));
    return change(
            call,
            ActionRoutes.conditional(request.ifMatch(), request.ifNoneMatch()),
            named(request.authority()).setPut(put))
        .map(system -> describe(SharedCas.of(system).find(request.authority()).orElseThrow()));
  }

  private Future<CaBindingInfo> bind(Call<BindCommonName> call) {
    BindCommonName request = call.request();
    TenantRecord tenant = catalogs.tenantOf(call.caller(), request.tenant());
    SharedCaChange.Bind.Builder bind =
        SharedCaChange.Bind.newBuilder()
            .setCommonName(request.name())
            .setTenant(tenant.getName())
            .setTenantId(tenant.getTenantId())
            .addAllRoles(Objects.requireNonNullElse(request.roles(), List.of()))
            .setTakeOver(Boolean.TRUE.equals(request.takeOver()));
    return change(call, named(request.authority()).setBind(bind))
        .map(bound -> new CaBindingInfo(request.authority(), request.name(), bound.getName()));
  }

  private static SharedCaChange.Builder named(String name) {
    return SharedCaChange.newBuilder().setName(name);
  }

  private Future<TenantRecord> change(Call<?> call, SharedCaChange.Builder change) {
    return change(call, CatalogChange.newBuilder(), change);
  }

  private Future<TenantRecord> change(
      Call<?> call, CatalogChange.Builder conditions, SharedCaChange.Builder change) {
    FormatLevel.FLEET.require(catalogs.current(), "a shared client CA");
    return client
        .change(call.actor(), conditions.setSharedCa(change))
        .map(CatalogChanged::getTenant);
  }

  private SharedCaInfo describe(SharedCaRecord ca) {
    SharedCas only = new SharedCas(List.of(ca));
    return new SharedCaInfo(
        ca.getName(),
        EtcdAccessRoutes.describe(ca.getCertificatesList()),
        catalogs.current().getTenantsList().stream()
            .flatMap(tenant -> bindings(tenant, only))
            .sorted(Comparator.comparing(CaBindingInfo::commonName))
            .toList(),
        DefinitionTags.of(ca));
  }

  /** A tenant's bindings to these authorities. */
  static Stream<CaBindingInfo> bindings(TenantRecord tenant, SharedCas shared) {
    return tenant.getCaBindingsList().stream()
        .flatMap(binding ->
            shared
                .find(binding)
                .map(ca ->
                    new CaBindingInfo(ca.getName(), binding.getCommonName(), tenant.getName()))
                .stream());
  }
}
