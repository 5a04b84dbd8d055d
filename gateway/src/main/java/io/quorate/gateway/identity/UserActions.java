package io.quorate.gateway.identity;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.client.admin.UserInfo;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.client.admin.UserRequests.DeleteUser;
import io.quorate.client.admin.UserRequests.GetUser;
import io.quorate.client.admin.UserRequests.ListGrants;
import io.quorate.client.admin.UserRequests.ListUsers;
import io.quorate.client.admin.UserRequests.Page;
import io.quorate.client.admin.UserRequests.ResetPassword;
import io.quorate.client.admin.UserRequests.TenantGrant;
import io.quorate.client.admin.UserRequests.UpdateUser;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.auth.NewPassword;
import io.quorate.gateway.auth.PasswordVerifier;
import io.quorate.gateway.catalog.DisplayNameReader;
import io.quorate.gateway.catalog.RightsTags;
import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.SetPasswordRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Actions on users. Administrators never see a user's password; they get one-time passwords to pass
 * on. One per event loop.
 */
record UserActions(TenantRecords records, PasswordVerifier passwords) {

  void mount(ActionRoutes routes) {
    routes.serve(ListUsers.class, this::list);
    routes.serve(ListGrants.class, call -> Future.succeededFuture(grants(call)));
    routes.serve(GetUser.class, this::get);
    routes.serve(CreateUser.class, this::create);
    routes.serve(UpdateUser.class, this::update);
    routes.serve(ResetPassword.class, this::resetPassword);
    routes.serve(DeleteUser.class, this::delete);
  }

  private Future<Void> delete(Call<DeleteUser> call) {
    TenantRecord tenant = records.tenantOf(call, call.request().tenant());
    var delete = DeleteUserRequest.newBuilder().setUsername(call.request().user());
    return records
        .change(
            call,
            tenant,
            IdentityChange.newBuilder().setDeleteUser(delete),
            call.request().ifMatch())
        .mapEmpty();
  }

  private Future<Page<UserInfo>> list(Call<ListUsers> call) {
    ListUsers request = call.request();
    TenantRecord tenant = records.tenantOf(call, request.tenant());
    return new DisplayNameReader(records.client(), tenant.getTenantId())
        .all()
        .compose(names ->
            records.page(
                CatalogKeys.users(tenant.getTenantId()),
                UserRecord.parser(),
                request.limit(),
                request.pageToken(),
                users ->
                    users.map(
                        user -> info(tenant, user, null, names.get(user.getUsername()), null))));
  }

  private List<TenantGrant> grants(Call<ListGrants> call) {
    int tenantId = records.tenantOf(call, call.request().tenant()).getTenantId();
    return records.catalogs().current().getIssuersList().stream()
        .flatMap(issuer ->
            issuer.getGrantsList().stream()
                .filter(grant -> grant.getTenantId() == tenantId)
                .map(grant ->
                    new TenantGrant(
                        issuer.getName(),
                        grant.getClaim(),
                        grant.getValue(),
                        grant.getRolesList())))
        .toList();
  }

  private Future<UserInfo> get(Call<GetUser> call) {
    TenantRecord tenant = records.tenantOf(call, call.request().tenant());
    return records
        .client()
        .user(tenant.getName(), call.request().user())
        .map(user -> user.orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such user")))
        .compose(user ->
            new DisplayNameReader(records.client(), tenant.getTenantId())
                .of(user.getUsername())
                .map(name -> info(tenant, user, null, name.orElse(null), null)));
  }

  private Future<UserInfo> create(Call<CreateUser> call) {
    CreateUser request = call.request();
    String chosen = request.password();
    if (request.serviceAccount() && chosen != null) {
      throw invalid("a service account has no password; use API keys");
    }
    if (chosen != null) {
      NewPassword.require(chosen, request.username());
    }
    TenantRecord tenant = records.tenantOf(call, request.tenant());
    CreateUserRequest.Builder user =
        CreateUserRequest.newBuilder()
            .setUsername(request.username())
            .addAllRoles(request.roles())
            .setOneTime(chosen == null && !request.serviceAccount());
    String password = user.getOneTime() ? Passwords.oneTime() : chosen;
    Future<CreateUserRequest.Builder> whole =
        password == null
            ? Future.succeededFuture(user)
            : passwords.admittedHash(password).map(user::setPasswordHash);
    return whole
        .compose(
            made -> records.change(call, tenant, IdentityChange.newBuilder().setCreateUser(made)))
        .map(changed -> info(tenant, changed.getUser(), user.getOneTime() ? password : null));
  }

  private Future<UserInfo> update(Call<UpdateUser> call) {
    UpdateUser request = call.request();
    if (ExternalAccess.isUser(request.user())) {
      FormatLevel.ACCESS_CONTROL.require(
          records.catalogs().current(), "disabling an issuer's user");
    }
    UpdateUserRequest.Builder update = UpdateUserRequest.newBuilder().setUsername(request.user());
    if (request.roles() != null) {
      update.setRoles(UpdateUserRequest.Roles.newBuilder().addAllNames(request.roles()));
    }
    if (request.disabled() != null) {
      update.setDisabled(request.disabled());
    }
    TenantRecord tenant = records.tenantOf(call, request.tenant());
    Future<BlockCheck.Result> checked =
        update.getDisabled() && ExternalAccess.isUser(request.user())
            ? new BlockCheck(records.client(), tenant.getTenantId()).of(request.user())
            : Future.succeededFuture(BlockCheck.Result.NONE);
    return checked.compose(check ->
        records
            .change(
                call, tenant, IdentityChange.newBuilder().setUpdateUser(update), request.ifMatch())
            .map(changed ->
                info(tenant, changed.getUser(), null, check.displayName(), check.warning())));
  }

  private Future<UserInfo> resetPassword(Call<ResetPassword> call) {
    TenantRecord tenant = records.tenantOf(call, call.request().tenant());
    String password = Passwords.oneTime();
    SetPasswordRequest.Builder set =
        SetPasswordRequest.newBuilder().setUsername(call.request().user()).setOneTime(true);
    return passwords
        .admittedHash(password)
        .map(hash -> IdentityChange.newBuilder().setSetPassword(set.setPasswordHash(hash)))
        .compose(change -> records.change(call, tenant, change))
        .map(changed -> info(tenant, changed.getUser(), password));
  }

  /**
   * Converts a user without its hash. Only the response that creates a one-time password has it.
   */
  private UserInfo info(TenantRecord tenant, UserRecord user, @Nullable String oneTime) {
    return info(tenant, user, oneTime, null, null);
  }

  private UserInfo info(
      TenantRecord tenant,
      UserRecord user,
      @Nullable String oneTime,
      @Nullable String displayName,
      @Nullable String warning) {
    return new UserInfo(
        user.getUsername(),
        tenant.getName(),
        user.getRolesList(),
        user.getDisabled(),
        user.getPasswordHash().isEmpty() && !ExternalAccess.isUser(user.getUsername()),
        Timestamps.orNull(user.getCreatedAtMs()),
        Timestamps.orNull(user.getPasswordSetAtMs()),
        Timestamps.orNull(user.getOneTimeUntilMs()),
        oneTime,
        displayName,
        warning,
        Timestamps.orNull(user.getCertificatesFromMs()),
        RightsTags.of(DefinitionTags.rights(user), records.catalogs()));
  }
}
