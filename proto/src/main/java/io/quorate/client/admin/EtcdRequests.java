package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.client.admin.SharedCaRequests.CaBindingInfo;
import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests about a tenant's access by etcd's API. Owners manage their own tenant, staff all. */
@RequiredPermission(Permission.USERS_MANAGE)
public interface EtcdRequests {
  /** How clients of etcd's API reach a tenant. */
  record EtcdAccess(
      String tenant,
      @Schema("Only a tenant with one shard is served") int shards,
      @Schema("The etcd port of the gateway that responds; null: it has none")
          @Nullable Integer port,
      @Schema("Whether that port uses TLS, which client certificates need") boolean tls,
      @Schema("The URLs of all gateways' etcd ports, if they are configured")
          List<String> advertiseUrls,
      @Schema("The authorities whose certificates sign in to the tenant")
          List<ClientCaInfo> clientCas,
      @Schema("The tenant's setting `etcd`; null from an older gateway") @Nullable Boolean enabled,
      @Schema(
              "The common name of a certificate that proves an authority's key; null from an older gateway")
          @Nullable String proofName,
      @Schema(Schema.RIGHTS_TAG) @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String etag,
      @Schema("The common names of shared CAs that sign in to the tenant")
          List<CaBindingInfo> bindings)
      implements Tagged {

    public EtcdAccess {
      advertiseUrls = Lists.copyOrEmpty(advertiseUrls);
      clientCas = Lists.copyOrEmpty(clientCas);
      bindings = Lists.copyOrEmpty(bindings);
    }
  }

  /** A certificate authority of a tenant. */
  record ClientCaInfo(
      String subject,
      @Schema("The SHA-256 of the certificate") String fingerprint,
      @Schema(format = "date-time") String expiresAt,
      @Schema("The certificate") String pem) {}

  @AdminRoute(
      value = "GET /admin/v1/etcd",
      summary = "Show how clients of etcd's API reach a tenant")
  record GetEtcdAccess(@Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<EtcdAccess> {}

  @AdminRoute(
      value = "PUT /admin/v1/etcd/client-cas",
      summary = "Replace a tenant's client CAs",
      description =
          "A client certificate that one of them has issued signs in at the etcd port, as the user that its common name names."
              + " No two tenants can have the same authority, and a removed one stays reserved for its tenant.")
  record SetClientCas(
      @Schema(value = "Up to 4 certificates in PEM form; absent: none", maxLength = 24_000)
          @Nullable String pem,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant,
      @Schema(
              value =
                  "For each new authority, a certificate from it with the common name `proof_name`, in PEM form; operators need none",
              maxLength = 24_000)
          @Nullable String proof,
      @Schema("For operators: whether to end another tenant's reservation of an authority")
          @Nullable Boolean takeOver,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<EtcdAccess> {}
}
