package io.quorate.gateway.admin.tenant;

import io.quorate.client.admin.MoveRequests.ReserveGroups;
import io.quorate.client.admin.MoveRequests.ShareGroups;
import io.quorate.client.admin.NewTenant;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantInfo;
import io.quorate.client.admin.TenantRates;
import io.quorate.client.admin.TenantRequests.AcceptLoss;
import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.client.admin.TenantRequests.DeleteTenant;
import io.quorate.client.admin.TenantRequests.GetTenant;
import io.quorate.client.admin.TenantRequests.ListTenants;
import io.quorate.client.admin.TenantRequests.ResumeTenant;
import io.quorate.client.admin.TenantRequests.SuspendTenant;
import io.quorate.client.admin.TenantRequests.UndeleteTenant;
import io.quorate.client.admin.TenantRequests.UpdateTenant;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.auth.NewPassword;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.RateQuota;
import io.quorate.internal.v1.SuspendTenantRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UndeleteTenantRequest;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Actions that create, show, change and delete tenants.
 *
 * @param passwordHash hashes a password for storage
 */
public record TenantActions(
    CatalogSource catalogs, CatalogClient client, Function<String, Future<String>> passwordHash) {
  private static final int DEFAULT_WARN_PERCENT = 80;
  private static final String DEFAULT_GRACE = "7d";

  public void mount(ActionRoutes routes) {
    routes.serve(
        ListTenants.class,
        call ->
            Future.succeededFuture(
                catalogs.current().getTenantsList().stream()
                    .filter(tenant -> maySee(call.caller(), tenant))
                    .map(this::info)
                    .toList()));
    routes.serve(GetTenant.class, call -> tenant(call, call.request().tenant()).map(this::info));
    routes.serve(CreateTenant.class, this::create);
    routes.serve(UpdateTenant.class, this::update);
    routes.serve(DeleteTenant.class, this::delete);
    routes.serve(UndeleteTenant.class, this::undelete);
    routes.serve(SuspendTenant.class, call -> suspend(call, call.request().tenant(), true));
    routes.serve(ResumeTenant.class, call -> suspend(call, call.request().tenant(), false));
    routes.serve(
        AcceptLoss.class,
        call -> change(call, CatalogChange.newBuilder().setAcceptLoss(call.request().tenant())));
    routes.serve(
        ShareGroups.class,
        call -> change(call, CatalogChange.newBuilder().setShareGroups(call.request().tenant())));
    routes.serve(
        ReserveGroups.class,
        call -> change(call, CatalogChange.newBuilder().setReserveGroups(call.request().tenant())));
  }

  /** Owners see their tenant, and those that they have restored from its backups. */
  static boolean maySee(Principal caller, TenantRecord tenant) {
    return caller.isStaff()
        || caller.tenantId() == tenant.getTenantId()
        || caller.tenantId() == tenant.getRestoredBy();
  }

  /**
   * Reads the tenant from the catalog leader: the cached view may lack a recent change. Users of a
   * tenant find only their own, in the cached view.
   */
  public Future<TenantRecord> tenant(Call<?> call, String name) {
    if (!call.caller().isStaff()) {
      return Future.succeededFuture(catalogs.tenantOf(call.caller(), name));
    }
    return client
        .tenant(name)
        .map(
            found -> found.orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such tenant")));
  }

  private Future<TenantInfo> create(Call<CreateTenant> call) {
    CreateTenant request = call.request();
    CreateTenantRequest.Builder create =
        CreateTenantRequest.newBuilder()
            .setName(request.name())
            .setShards(Objects.requireNonNullElse(request.shards(), 0))
            .addAllAllowedGroups(request.allowedGroups())
            .setSettings(
                settings(
                    request.historyWindow(), request.quota(), request.rates(), request.etcd()));
    NewTenant.Owner owner = request.owner();
    if (owner == null) {
      return change(call, CatalogChange.newBuilder().setCreateTenant(create));
    }
    NewPassword.require(owner.password(), owner.username());
    return passwordHash
        .apply(owner.password())
        .compose(hash -> {
          create.getOwnerBuilder().setUsername(owner.username()).setPasswordHash(hash);
          return change(call, CatalogChange.newBuilder().setCreateTenant(create));
        });
  }

  private Future<TenantInfo> update(Call<UpdateTenant> call) {
    UpdateTenant request = call.request();
    var update =
        settings(request.historyWindow(), request.quota(), request.rates(), request.etcd());
    return change(
        call,
        ActionRoutes.conditional(request.ifMatch(), null)
            .setUpdateTenant(update.setName(request.tenant())));
  }

  /** Builds an update in which null settings stay unchanged. */
  UpdateTenantRequest.Builder settings(
      @Nullable String historyWindow,
      @Nullable StorageQuota quota,
      @Nullable TenantRates rates,
      @Nullable Boolean etcd) {
    UpdateTenantRequest.Builder settings = UpdateTenantRequest.newBuilder();
    if (etcd != null) {
      if (!FormatLevel.ETCD_ACCESS.isActiveIn(catalogs.current())) {
        throw ErrorCode.CONFLICT.error("the setting etcd needs all storage nodes to be upgraded");
      }
      settings.setEtcd(etcd);
    }
    if (historyWindow != null) {
      settings.setHistoryWindowMs(TimeSpan.parseMs(historyWindow).orElse(0));
    }
    if (quota != null) {
      settings.setStorageQuota(
          io.quorate.internal.v1.StorageQuota.newBuilder()
              .setMaxBytes(Objects.requireNonNullElse(quota.maxBytes(), 0L))
              .setMaxKeys(Objects.requireNonNullElse(quota.maxKeys(), 0L))
              .setWarnPercent(Objects.requireNonNullElse(quota.warnPercent(), 0)));
    }
    if (rates != null) {
      RateQuota.Builder changed = settings.getRatesBuilder();
      ifSet(rates.requestsPerSecond(), changed::setRequestsPerSecond);
      ifSet(rates.bytesPerSecond(), changed::setBytesPerSecond);
      ifSet(rates.connections(), changed::setConnections);
      ifSet(rates.watches(), changed::setWatches);
      ifSet(rates.leases(), changed::setLeases);
    }
    return settings;
  }

  private static <T> void ifSet(@Nullable T value, Function<T, ?> setter) {
    if (value != null) {
      var _ = setter.apply(value);
    }
  }

  private Future<TenantInfo> delete(Call<DeleteTenant> call) {
    DeleteTenant request = call.request();
    if (!request.tenant().equals(request.confirm())) {
      throw ErrorCode.CONFIRMATION_NEEDED.error(
          "deleting a tenant requires confirmation; repeat the request with confirm="
              + request.tenant());
    }
    String grace = Objects.requireNonNullElse(request.grace(), DEFAULT_GRACE);
    long graceMs = TimeSpan.parseMs(grace).orElseThrow();
    var delete = DeleteTenantRequest.newBuilder().setName(request.tenant()).setGraceMs(graceMs);
    return change(call, CatalogChange.newBuilder().setDeleteTenant(delete));
  }

  private Future<TenantInfo> undelete(Call<UndeleteTenant> call) {
    var undelete = UndeleteTenantRequest.newBuilder().setName(call.request().tenant());
    return change(call, CatalogChange.newBuilder().setUndeleteTenant(undelete));
  }

  private Future<TenantInfo> suspend(Call<?> call, String tenant, boolean suspended) {
    var suspend = SuspendTenantRequest.newBuilder().setName(tenant).setSuspended(suspended);
    return change(call, CatalogChange.newBuilder().setSuspendTenant(suspend));
  }

  private Future<TenantInfo> change(Call<?> call, CatalogChange.Builder change) {
    return client.change(call.actor(), change).map(changed -> info(changed.getTenant()));
  }

  private TenantInfo info(TenantRecord tenant) {
    long windowMs = tenant.getHistoryWindowMs();
    long removeAtMs = tenant.getRemoveAtMs();
    return new TenantInfo(
        tenant.getName(),
        tenant.getTenantId(),
        state(tenant),
        tenant.getShards(),
        Timestamps.of(tenant.getCreatedAtMs()),
        windowMs == 0 ? null : TimeSpan.text(windowMs),
        quota(tenant),
        rates(tenant),
        tenant.getAllowedGroupsList(),
        Timestamps.orNull(removeAtMs),
        Timestamps.orNull(tenant.getExpiresAtMs()),
        catalogs.tenants().groups(tenant.getTenantId()),
        EtcdTenants.isServed(tenant),
        LostShards.isDamaged(tenant) ? LostShards.text(tenant) : null,
        DefinitionTags.of(DefinitionTags.settings(tenant)));
  }

  private static String state(TenantRecord tenant) {
    if (tenant.getRemoveAtMs() > 0) {
      return "deleted";
    } else if (tenant.getSuspended()) {
      return "suspended";
    }
    return LostShards.isDamaged(tenant) ? "damaged" : "active";
  }

  static @Nullable StorageQuota quota(TenantRecord tenant) {
    if (!tenant.hasStorageQuota()) {
      return null;
    }
    var quota = tenant.getStorageQuota();
    return new StorageQuota(
        orNull(quota.getMaxBytes()), orNull(quota.getMaxKeys()), warnPercent(quota));
  }

  static TenantRates rates(TenantRecord tenant) {
    RateQuota rates = tenant.getRates();
    return new TenantRates(
        orNull(rates.getRequestsPerSecond()),
        orNull(rates.getBytesPerSecond()),
        orNull(rates.getConnections()),
        orNull(rates.getWatches()),
        orNull(rates.getLeases()));
  }

  /** The catalog stores 0 for no limit. */
  static <T extends Number> @Nullable T orNull(T limit) {
    return limit.longValue() == 0 ? null : limit;
  }

  static int warnPercent(io.quorate.internal.v1.StorageQuota quota) {
    return quota.getWarnPercent() == 0 ? DEFAULT_WARN_PERCENT : quota.getWarnPercent();
  }
}
