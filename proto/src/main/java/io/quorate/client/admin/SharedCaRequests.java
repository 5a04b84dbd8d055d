package io.quorate.client.admin;

import io.quorate.client.admin.EtcdRequests.ClientCaInfo;
import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests about the client CAs that serve many tenants at the etcd port. */
@RequiredPermission(Permission.TENANT_MANAGE)
public interface SharedCaRequests {
  /** A client CA whose certificates sign in to the tenant that their common name is bound to. */
  record SharedCaInfo(
      String name,
      @Schema("Several during a rotation") List<ClientCaInfo> certificates,
      @Schema("Sorted by common name") List<CaBindingInfo> bindings,
      @Schema("For `If-Match` in a change of its certificates") @Nullable String etag)
      implements Tagged {
    public SharedCaInfo {
      certificates = Lists.copyOrEmpty(certificates);
      bindings = Lists.copyOrEmpty(bindings);
    }
  }

  /** The certificates of a shared CA with this common name sign in as that user of the tenant. */
  record CaBindingInfo(String sharedCa, String commonName, String tenant) {}

  @RequiredPermission(Permission.CLUSTER_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/etcd/shared-cas",
      summary = "List the shared client CAs with their bindings")
  record ListSharedCas() implements AdminRequest<List<SharedCaInfo>> {}

  @AdminRoute(
      value = "PUT /admin/v1/etcd/shared-cas/{authority}",
      summary = "Create a shared client CA, or replace its certificates",
      description =
          "Its bindings stay. No tenant may trust the same authority itself. Clients of a removed"
              + " certificate lose their access, also on open connections.")
  record SetSharedCa(
      @Schema(value = "1 to 63 of a-z, 0-9 and -", example = "kamaji") String authority,
      @Schema(value = "Up to 4 certificates in PEM form; absent: none", maxLength = 24_000)
          @Nullable String pem,
      @Schema("Whether to end a tenant's reservation of an authority") @Nullable Boolean takeOver,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch,
      @Schema(value = Schema.IF_NONE_MATCH, values = "*") @Nullable String ifNoneMatch)
      implements AdminRequest<SharedCaInfo> {}

  @AdminRoute(
      value = "DELETE /admin/v1/etcd/shared-cas/{authority}",
      summary = "Delete a shared client CA with its bindings",
      status = 204)
  record DeleteSharedCa(@Schema(example = "kamaji") String authority)
      implements AdminRequest<Void> {}

  @AdminRoute(
      value = "PUT /admin/v1/etcd/shared-cas/{authority}/bindings/{name}",
      summary = "Bind a common name to a tenant",
      description =
          "Certificates of the shared CA with this common name then sign in as that user of the"
              + " tenant. The user is created as a service account if it does not exist.")
  record BindCommonName(
      @Schema(example = "kamaji") String authority,
      @Schema(value = "The common name", example = "plane-1") String name,
      @Schema(value = "A tenant with one shard", example = "plane-1") String tenant,
      @Schema(
              "The roles, which an existing user must already have; absent: any, or writer for a new user")
          @Nullable List<String> roles,
      @Schema("Whether to move the name here if it is bound to another tenant")
          @Nullable Boolean takeOver)
      implements AdminRequest<CaBindingInfo> {}

  @AdminRoute(
      value = "DELETE /admin/v1/etcd/shared-cas/{authority}/bindings/{name}",
      summary = "Unbind a common name",
      description = "Its clients lose their access, also on open connections. The user stays.",
      status = 204)
  record UnbindCommonName(
      @Schema(example = "kamaji") String authority,
      @Schema(value = "The common name", example = "plane-1") String name)
      implements AdminRequest<Void> {}
}
