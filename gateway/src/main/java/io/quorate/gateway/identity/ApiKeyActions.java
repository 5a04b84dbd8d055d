package io.quorate.gateway.identity;

import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.UserRequests.CreateApiKey;
import io.quorate.client.admin.UserRequests.DeleteApiKey;
import io.quorate.client.admin.UserRequests.ListApiKeys;
import io.quorate.client.admin.UserRequests.Page;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.auth.ApiKey;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.CreateApiKeyRequest;
import io.quorate.internal.v1.DeleteApiKeyRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Actions on API keys, which are shown once, when they are created. One per event loop. */
record ApiKeyActions(TenantRecords records) {
  private static final String FOR_EVER = "never";
  private static final String USUAL_LIFETIME = "90d";
  private static final long MAX_LIFETIME_MS = 10L * 365 * 86_400_000;

  void mount(ActionRoutes routes) {
    routes.serve(ListApiKeys.class, this::list);
    routes.serve(CreateApiKey.class, this::create);
    routes.serve(DeleteApiKey.class, this::delete);
  }

  private Future<Void> delete(Call<DeleteApiKey> call) {
    TenantRecord tenant = records.tenantOf(call, call.request().tenant());
    var delete = DeleteApiKeyRequest.newBuilder().setKeyId(call.request().key());
    return records
        .change(call, tenant, IdentityChange.newBuilder().setDeleteApiKey(delete))
        .mapEmpty();
  }

  private Future<Page<ApiKeyInfo>> list(Call<ListApiKeys> call) {
    ListApiKeys request = call.request();
    TenantRecord tenant = records.tenantOf(call, request.tenant());
    return records.page(
        CatalogKeys.apiKeys(tenant.getTenantId()),
        ApiKeyRecord.parser(),
        request.limit(),
        request.pageToken(),
        keys -> keys.map(key -> info(key, null)));
  }

  private Future<ApiKeyInfo> create(Call<CreateApiKey> call) {
    CreateApiKey request = call.request();
    TenantRecord tenant = records.tenantOf(call, request.tenant());
    ApiKey key = ApiKey.generate(tenant.getTenantId());
    CreateApiKeyRequest.Builder create =
        CreateApiKeyRequest.newBuilder()
            .setKeyId(key.id())
            .setSecretHash(key.secretHash())
            .setName(request.name())
            .setUsername(request.username())
            .addAllRoles(request.roles())
            .setLifetimeMs(
                lifetimeMs(Objects.requireNonNullElse(request.expiresIn(), USUAL_LIFETIME)));
    return records
        .change(call, tenant, IdentityChange.newBuilder().setCreateApiKey(create))
        .map(changed -> info(changed.getApiKey(), key.text()));
  }

  /** Parses a key's lifetime; 0 means that it never expires. */
  private static long lifetimeMs(String text) {
    if (text.equals(FOR_EVER)) {
      return 0;
    }
    OptionalLong ms = TimeSpan.parseMs(text);
    if (ms.isEmpty() || ms.getAsLong() < 1_000 || ms.getAsLong() > MAX_LIFETIME_MS) {
      throw invalidField(
          "expires_in", "must be a time span such as 90d, up to ten years, or 'never'");
    }
    return ms.getAsLong();
  }

  private static ApiKeyInfo info(ApiKeyRecord key, @Nullable String text) {
    return new ApiKeyInfo(
        key.getKeyId(),
        key.getName(),
        key.getUsername(),
        key.getRolesList(),
        key.getCreatedBy(),
        Timestamps.orNull(key.getCreatedAtMs()),
        Timestamps.orNull(key.getExpiresAtMs()),
        Timestamps.orNull(key.getLastUsedAtMs()),
        key.getLastAddress().isEmpty() ? null : key.getLastAddress(),
        text);
  }
}
