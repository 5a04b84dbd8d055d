package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.AuthStatusResponse;
import io.quorate.etcd.v3.AuthenticateRequest;
import io.quorate.etcd.v3.AuthenticateResponse;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.NameRequest;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.RolesResponse;
import io.quorate.etcd.v3.UserAddRequest;
import io.quorate.etcd.v3.UserChangePasswordRequest;
import io.quorate.etcd.v3.UserGrantRoleRequest;
import io.quorate.etcd.v3.UserRevokeRoleRequest;
import io.quorate.etcd.v3.UsersResponse;
import io.quorate.gateway.auth.NewPassword;
import io.quorate.gateway.auth.SecretSignIn;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.etcd.auth.Callers;
import io.quorate.gateway.etcd.rpc.CallTransport;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.SetPasswordRequest;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The users of etcd's {@code Auth} service: those of the caller's tenant. etcd's role {@code root}
 * is {@code owner}.
 */
record UserService(CatalogClient catalog, SecretSignIn signIn, Callers callers) {
  static final String ROOT = "root";

  /** Longer than any tenant and user together. Failed sign-ins are remembered by name. */
  private static final int MAX_NAME_CHARS = 512;

  void bind(List<Endpoint<?>> all) {
    EmptyRequest empty = EmptyRequest.getDefaultInstance();
    Endpoint.Service auth = new Endpoint.Service("etcdserverpb.Auth", RouteClass.AUTH, all);
    auth.unary("AuthEnable auth/enable", empty, (call, request) -> enable(call));
    auth.unimplemented("AuthDisable auth/disable", "sign-in can't be turned off for a tenant");
    auth.unary(
        "AuthStatus auth/status",
        empty,
        (call, request) ->
            Future.succeededFuture(
                AuthStatusResponse.newBuilder()
                    .setHeader(call.header(0))
                    .setEnabled(!callers.isOpen(call.principal().tenant()))
                    .setAuthRevision(1)
                    .build()));
    auth.unary("UserAdd auth/user/add", UserAddRequest.getDefaultInstance(), this::add);
    auth.unary("UserGet auth/user/get", NameRequest.getDefaultInstance(), this::get);
    auth.unary("UserList auth/user/list", empty, (call, request) -> list(call));
    auth.unary("UserDelete auth/user/delete", NameRequest.getDefaultInstance(), this::delete);
    auth.unary(
        "UserChangePassword auth/user/changepw",
        UserChangePasswordRequest.getDefaultInstance(),
        this::changePassword);
    auth.unary(
        "UserGrantRole auth/user/grant", UserGrantRoleRequest.getDefaultInstance(), this::grant);
    auth.unary(
        "UserRevokeRole auth/user/revoke",
        UserRevokeRoleRequest.getDefaultInstance(),
        this::revoke);
  }

  /** Exchanges {@code tenant/user} and a password or an API key for an access token. */
  Future<AuthenticateResponse> authenticate(CallTransport transport, AuthenticateRequest request) {
    String name = request.getName();
    if (name.length() > MAX_NAME_CHARS) {
      throw EtcdError.AUTHENTICATION_FAILED.exception();
    }
    int slash = name.indexOf('/');
    Optional<String> tenant =
        slash < 0
            ? callers.impliedTenant(transport.request())
            : Optional.of(name.substring(0, slash));
    if (tenant.isEmpty()) {
      throw EtcdException.own(
          GrpcStatus.INVALID_ARGUMENT, "authentication failed: the user name must be TENANT/USER");
    }
    return signIn
        .token(tenant.get(), name.substring(slash + 1), request.getPassword(), transport.origin())
        .recover(Problems.on(ErrorCode.UNAUTHENTICATED, EtcdError.AUTHENTICATION_FAILED.failure()))
        .map(token ->
            AuthenticateResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRaftTerm(EtcdCall.RAFT_TERM))
                .setToken(token)
                .build());
  }

  private Future<HeaderResponse> enable(EtcdCall call) {
    if (callers.isOpen(call.require(Permission.USERS_MANAGE).tenant())) {
      throw EtcdException.own(
          GrpcStatus.UNIMPLEMENTED,
          "this gateway serves the tenant without sign-in; remove etcd.anonymous_tenant from its configuration");
    }
    return Future.succeededFuture(call.response(0));
  }

  private Future<HeaderResponse> change(EtcdCall call, IdentityChange.Builder change) {
    Principal caller = call.require(Permission.USERS_MANAGE);
    return catalog
        .change(
            call.transport().origin().actor(caller),
            change.setTenant(caller.tenant()).setTenantId(caller.tenantId()).build())
        .map(call.response(0))
        .recover(Problems.on(ErrorCode.NOT_FOUND, EtcdError.USER_NOT_FOUND.failure()));
  }

  private Future<String> hash(EtcdCall call, String username, String password, String hashed) {
    var _ = call.require(Permission.USERS_MANAGE);
    if (!hashed.isEmpty()) {
      throw EtcdException.own(
          GrpcStatus.UNIMPLEMENTED, "send the password itself; Quorate hashes it with Argon2id");
    }
    NewPassword.require(password, username);
    return signIn.hash(password);
  }

  private Future<HeaderResponse> add(EtcdCall call, UserAddRequest request) {
    String name = request.getName();
    if (name.isEmpty()) {
      throw EtcdError.USER_EMPTY.exception();
    }
    Future<String> hash =
        request.getOptions().getNoPassword()
            ? Future.succeededFuture("")
            : hash(call, name, request.getPassword(), request.getHashedPassword());
    return hash.map(
            known -> CreateUserRequest.newBuilder().setUsername(name).setPasswordHash(known))
        .compose(user -> change(call, IdentityChange.newBuilder().setCreateUser(user)))
        .recover(Problems.handling(ErrorCode.CONFLICT, cause -> whyNotAdded(call, name, cause)));
  }

  private Future<HeaderResponse> whyNotAdded(EtcdCall call, String name, Throwable conflict) {
    return catalog
        .user(call.principal().tenant(), name)
        .compose(user ->
            user.isPresent() ? EtcdError.USER_EXISTS.failure() : Future.failedFuture(conflict));
  }

  private Future<HeaderResponse> changePassword(EtcdCall call, UserChangePasswordRequest request) {
    return hash(call, request.getName(), request.getPassword(), request.getHashedPassword())
        .map(hash ->
            SetPasswordRequest.newBuilder().setUsername(request.getName()).setPasswordHash(hash))
        .compose(password -> change(call, IdentityChange.newBuilder().setSetPassword(password)));
  }

  private Future<HeaderResponse> delete(EtcdCall call, NameRequest request) {
    return change(
        call,
        IdentityChange.newBuilder()
            .setDeleteUser(DeleteUserRequest.newBuilder().setUsername(request.getName())));
  }

  /** Users may read their own record. */
  private Future<UserRecord> user(EtcdCall call, String name) {
    Principal caller =
        call.principal().subject().equals(name)
            ? call.principal()
            : call.require(Permission.USERS_MANAGE);
    return catalog
        .user(caller.tenant(), name)
        .map(user -> user.orElseThrow(EtcdError.USER_NOT_FOUND::exception));
  }

  private Future<RolesResponse> get(EtcdCall call, NameRequest request) {
    return user(call, request.getName())
        .map(user -> user.getRolesList().stream().map(UserService::etcdName))
        .map(names -> RoleService.listing(call, names));
  }

  private static String etcdName(String role) {
    return role.equals(Role.OWNER.id()) ? ROOT : role;
  }

  private Future<UsersResponse> list(EtcdCall call) {
    return all(call)
        .map(users ->
            UsersResponse.newBuilder()
                .setHeader(call.header(0))
                .addAllUsers(users.stream().map(UserRecord::getUsername).toList())
                .build());
  }

  /** All users of the tenant, of which the catalog allows a limited number. */
  Future<List<UserRecord>> all(EtcdCall call) {
    int tenantId = call.require(Permission.USERS_MANAGE).tenantId();
    return catalog.allPages(CatalogKeys.users(tenantId), UserRecord.parser());
  }

  /** The name of a role in the catalog. */
  static String roleName(String etcdName) {
    return etcdName.equals(ROOT) ? Role.OWNER.id() : etcdName;
  }

  private Future<HeaderResponse> grant(EtcdCall call, UserGrantRoleRequest request) {
    int tenantId = call.require(Permission.USERS_MANAGE).tenantId();
    String role = roleName(request.getRole());
    return update(
        call,
        request.getUser(),
        user ->
            catalog
                .get(CatalogKeys.role(tenantId, role), RoleRecord.parser())
                .compose(custom ->
                    custom.isEmpty() && RoleService.builtIn(role).isEmpty()
                        ? EtcdError.ROLE_NOT_FOUND.failure()
                        : setRoles(
                            call,
                            user,
                            Stream.concat(user.getRolesList().stream(), Stream.of(role))
                                .distinct())));
  }

  private Future<HeaderResponse> revoke(EtcdCall call, UserRevokeRoleRequest request) {
    var _ = call.require(Permission.USERS_MANAGE);
    String role = roleName(request.getRole());
    return update(
        call,
        request.getName(),
        user ->
            user.getRolesList().contains(role)
                ? remove(call, user, role)
                : EtcdError.ROLE_NOT_GRANTED.failure());
  }

  /** Takes a role from a user. It succeeds also if another request has just done so. */
  Future<HeaderResponse> withdraw(EtcdCall call, String username, String role) {
    return update(call, username, user -> remove(call, user, role));
  }

  private Future<HeaderResponse> update(
      EtcdCall call, String name, Function<UserRecord, Future<HeaderResponse>> change) {
    return ConflictRetry.run(() -> user(call, name).compose(change));
  }

  private Future<HeaderResponse> remove(EtcdCall call, UserRecord user, String role) {
    return setRoles(call, user, user.getRolesList().stream().filter(held -> !held.equals(role)));
  }

  private Future<HeaderResponse> setRoles(EtcdCall call, UserRecord user, Stream<String> roles) {
    UpdateUserRequest.Builder update =
        UpdateUserRequest.newBuilder()
            .setUsername(user.getUsername())
            .setReplaces(UpdateUserRequest.Roles.newBuilder().addAllNames(user.getRolesList()))
            .setRoles(UpdateUserRequest.Roles.newBuilder().addAllNames(roles.toList()));
    return change(call, IdentityChange.newBuilder().setUpdateUser(update));
  }
}
