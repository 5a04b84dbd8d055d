package io.quorate.gateway.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.EtcdRequests.ClientCaInfo;
import io.quorate.client.admin.EtcdRequests.EtcdAccess;
import io.quorate.client.admin.EtcdRequests.GetEtcdAccess;
import io.quorate.client.admin.EtcdRequests.SetClientCas;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RightsTags;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.ClientCas;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.SharedCas;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.tls.ClientCa;
import io.quorate.proto.tls.KeyProof;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@code /admin/v1/etcd}: the etcd port's address and a tenant's client CAs. One per event loop.
 *
 * @param config empty if this gateway has no etcd port
 */
public record EtcdAccessRoutes(
    Vertx vertx,
    Access access,
    CatalogSource catalogs,
    CatalogClient client,
    Optional<EtcdConfig> config,
    boolean tls)
    implements RouteModule {

  @Override
  public void mount(Router router) {
    ActionRoutes routes =
        new ActionRoutes(
            router, access, new AuditTrail(vertx, client), client.revocations(), () -> {});
    routes.serve(
        GetEtcdAccess.class,
        call ->
            Future.succeededFuture(
                describe(catalogs.tenantOf(call.caller(), call.request().tenant()))));
    routes.serve(SetClientCas.class, this::setClientCas);
    new SharedCaActions(catalogs, client).serve(routes);
  }

  private Future<EtcdAccess> setClientCas(ActionRoutes.Call<SetClientCas> call) {
    TenantRecord tenant = catalogs.tenantOf(call.caller(), call.request().tenant());
    List<ByteString> certificates = certificates(call.request().pem());
    // Nodes of an earlier version would not check the proofs.
    boolean needsProof =
        !call.caller().isStaff() && !tenant.getClientCasList().containsAll(certificates);
    if (!(needsProof ? FormatLevel.ETCD_ACCESS : FormatLevel.ETCD_API)
        .isActiveIn(catalogs.current())) {
      throw ErrorCode.CONFLICT.error("client CAs need all storage nodes to be upgraded");
    }
    byte[] proofs = Objects.requireNonNullElse(call.request().proof(), "").getBytes(UTF_8);
    UpdateTenantRequest.Builder update =
        UpdateTenantRequest.newBuilder()
            .setName(tenant.getName())
            .setClientCas(
                ClientCas.newBuilder()
                    .setTenantId(tenant.getTenantId())
                    .addAllCertificates(certificates)
                    .addAllProofs(KeyProof.parse(proofs).stream().map(KeyProof::der).toList())
                    .setTakeOver(Boolean.TRUE.equals(call.request().takeOver())));
    return client
        .change(
            call.actor(),
            RightsTags.conditional(call.request().ifMatch(), catalogs).setUpdateTenant(update))
        .map(changed -> describe(changed.getTenant()));
  }

  /** The authorities of a request, as the catalog stores them. */
  static List<ByteString> certificates(@Nullable String pem) {
    return pem == null
        ? List.of()
        : ClientCa.parse(pem.getBytes(UTF_8)).stream().map(ClientCa::der).distinct().toList();
  }

  private EtcdAccess describe(TenantRecord tenant) {
    return new EtcdAccess(
        tenant.getName(),
        tenant.getShards(),
        config.map(etcd -> etcd.listen().port()).orElse(null),
        tls,
        config.map(EtcdConfig::advertiseUrls).orElse(List.of()),
        describe(tenant.getClientCasList()),
        EtcdTenants.isServed(tenant),
        KeyProof.name(catalogs.current().getCluster().getClusterId(), tenant.getTenantId()),
        RightsTags.of(DefinitionTags.clientCas(tenant), catalogs),
        SharedCaActions.bindings(tenant, SharedCas.of(catalogs.tenants())).toList());
  }

  static List<ClientCaInfo> describe(List<ByteString> certificates) {
    return certificates.stream().map(ClientCa::of).map(EtcdAccessRoutes::describe).toList();
  }

  private static ClientCaInfo describe(ClientCa ca) {
    X509Certificate certificate = ca.certificate();
    return new ClientCaInfo(
        certificate.getSubjectX500Principal().getName(),
        ca.fingerprint(),
        certificate.getNotAfter().toInstant().toString(),
        ca.pem());
  }
}
