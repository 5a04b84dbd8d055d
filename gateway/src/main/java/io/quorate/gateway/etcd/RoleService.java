package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.KeyPermission;
import io.quorate.etcd.v3.NameRequest;
import io.quorate.etcd.v3.RoleGetResponse;
import io.quorate.etcd.v3.RoleGrantPermissionRequest;
import io.quorate.etcd.v3.RoleRequest;
import io.quorate.etcd.v3.RoleRevokePermissionRequest;
import io.quorate.etcd.v3.RolesResponse;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.DeleteRoleRequest;
import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.PutRoleRequest;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The roles of etcd's {@code Auth} service: the tenant's built-in roles, which can't change, and
 * its custom roles.
 */
record RoleService(CatalogClient catalog, UserService users) {
  private static final Comparator<GrantRecord> BY_START =
      Comparator.comparing(GrantRecord::getStart, ByteString.unsignedLexicographicalComparator());

  void bind(List<Endpoint<?>> all) {
    Endpoint.Service auth = new Endpoint.Service("etcdserverpb.Auth", RouteClass.AUTH, all);
    auth.unary("RoleAdd auth/role/add", NameRequest.getDefaultInstance(), this::add);
    auth.unary("RoleGet auth/role/get", RoleRequest.getDefaultInstance(), this::get);
    auth.unary(
        "RoleList auth/role/list",
        EmptyRequest.getDefaultInstance(),
        (call, request) -> list(call));
    auth.unary("RoleDelete auth/role/delete", RoleRequest.getDefaultInstance(), this::delete);
    auth.unary(
        "RoleGrantPermission auth/role/grant",
        RoleGrantPermissionRequest.getDefaultInstance(),
        this::grant);
    auth.unary(
        "RoleRevokePermission auth/role/revoke",
        RoleRevokePermissionRequest.getDefaultInstance(),
        this::revoke);
  }

  /** A built-in role of tenants, in the form of a custom one. */
  static Optional<RoleRecord> builtIn(String name) {
    return Role.ofId(name, false)
        .map(role -> {
          RoleRecord.Builder record = RoleRecord.newBuilder().setName(name);
          if (Permission.DATA_READ.isOf(Set.of(role))) {
            record.addGrantsBuilder().setRead(true).setWrite(role != Role.READER);
          }
          return record.build();
        });
  }

  private Future<RoleRecord> role(int tenantId, String name) {
    return builtIn(name)
        .map(Future::succeededFuture)
        .orElseGet(() ->
            catalog
                .get(CatalogKeys.role(tenantId, name), RoleRecord.parser())
                .map(role -> role.orElseThrow(EtcdError.ROLE_NOT_FOUND::exception)));
  }

  private Future<RoleRecord> changeable(EtcdCall call, String etcdName) {
    int tenantId = call.require(Permission.USERS_MANAGE).tenantId();
    String name = UserService.roleName(etcdName);
    return builtIn(name).isPresent()
        ? EtcdError.INVALID_AUTH_MANAGEMENT.failure()
        : role(tenantId, name);
  }

  private Future<HeaderResponse> put(EtcdCall call, PutRoleRequest.Builder role) {
    Principal caller = call.require(Permission.USERS_MANAGE);
    role.setTenant(caller.tenant()).setTenantId(caller.tenantId()).setMayBeEmpty(true);
    return catalog
        .change(
            call.transport().origin().actor(caller), CatalogChange.newBuilder().setPutRole(role))
        .map(call.response(0));
  }

  private Future<HeaderResponse> add(EtcdCall call, NameRequest request) {
    var _ = call.require(Permission.USERS_MANAGE);
    if (request.getName().isEmpty()) {
      throw EtcdError.ROLE_EMPTY.exception();
    } else if (builtIn(UserService.roleName(request.getName())).isPresent()) {
      throw EtcdError.ROLE_EXISTS.exception();
    }
    return put(call, PutRoleRequest.newBuilder().setName(request.getName()).setIsNew(true))
        .recover(Problems.on(ErrorCode.CONFLICT, EtcdError.ROLE_EXISTS.failure()));
  }

  /** Users may read their own roles. */
  private Future<RoleGetResponse> get(EtcdCall call, RoleRequest request) {
    String name = UserService.roleName(request.getRole());
    Principal caller =
        call.principal().roleNames().contains(name)
            ? call.principal()
            : call.require(Permission.USERS_MANAGE);
    return role(caller.tenantId(), name)
        .map(role -> role.getGrantsList().stream().map(RoleService::permission).toList())
        .map(permissions ->
            RoleGetResponse.newBuilder().setHeader(call.header(0)).addAllPerm(permissions).build());
  }

  private static KeyPermission permission(GrantRecord grant) {
    KeyRange range = new KeyRange(grant.getStart().toByteArray(), grant.getEnd().toByteArray());
    KeyPermission.Type writing =
        grant.getRead() ? KeyPermission.Type.READWRITE : KeyPermission.Type.WRITE;
    return KeyPermission.newBuilder()
        .setPermType(grant.getWrite() ? writing : KeyPermission.Type.READ)
        .setKey(Messages.keyOf(range))
        .setRangeEnd(Messages.endOf(range))
        .build();
  }

  private Future<RolesResponse> list(EtcdCall call) {
    int tenantId = call.require(Permission.USERS_MANAGE).tenantId();
    Stream<String> builtIn = Stream.of(UserService.ROOT, Role.WRITER.id(), Role.READER.id());
    return catalog
        .allPages(CatalogKeys.roles(tenantId), RoleRecord.parser())
        .map(custom -> Stream.concat(builtIn, custom.stream().map(RoleRecord::getName)))
        .map(names -> listing(call, names));
  }

  /** Takes the role from its users first, as etcd does. */
  private Future<HeaderResponse> delete(EtcdCall call, RoleRequest request) {
    Principal caller = call.principal();
    String name = request.getRole();
    DeleteRoleRequest.Builder role =
        DeleteRoleRequest.newBuilder()
            .setTenant(caller.tenant())
            .setTenantId(caller.tenantId())
            .setName(name);
    return changeable(call, name)
        .compose(found -> users.all(call))
        .map(all -> all.stream().filter(user -> user.getRolesList().contains(name)).toList())
        .compose(holders ->
            Loops.forEach(holders, user -> users.withdraw(call, user.getUsername(), name)))
        .compose(_ ->
            catalog.change(
                call.transport().origin().actor(caller),
                CatalogChange.newBuilder().setDeleteRole(role)))
        .map(call.response(0));
  }

  private Future<HeaderResponse> grant(EtcdCall call, RoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      throw EtcdError.PERMISSION_NOT_GIVEN.exception();
    }
    KeyPermission wanted = request.getPerm();
    KeyRange range = Messages.range(wanted.getKey(), wanted.getRangeEnd());
    if (range.isEmpty() || wanted.getPermType() == KeyPermission.Type.UNRECOGNIZED) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
    }
    GrantRecord grant =
        GrantRecord.newBuilder()
            .setStart(Messages.wrap(range.start()))
            .setEnd(Messages.wrap(range.end()))
            .setRead(wanted.getPermType() != KeyPermission.Type.WRITE)
            .setWrite(wanted.getPermType() != KeyPermission.Type.READ)
            .build();
    return update(
        call,
        request.getName(),
        role ->
            Stream.concat(without(role, range).stream(), Stream.of(grant))
                .sorted(BY_START)
                .toList());
  }

  private Future<HeaderResponse> revoke(EtcdCall call, RoleRevokePermissionRequest request) {
    KeyRange range = Messages.range(request.getKey(), request.getRangeEnd());
    return update(
        call,
        request.getRole(),
        role -> {
          List<GrantRecord> left = without(role, range);
          if (left.size() == role.getGrantsCount()) {
            throw EtcdError.PERMISSION_NOT_GRANTED.exception();
          }
          return left;
        });
  }

  private static List<GrantRecord> without(RoleRecord role, KeyRange range) {
    return role.getGrantsList().stream()
        .filter(grant ->
            !grant.getStart().equals(Messages.wrap(range.start()))
                || !grant.getEnd().equals(Messages.wrap(range.end())))
        .toList();
  }

  private Future<HeaderResponse> update(
      EtcdCall call, String name, Function<RoleRecord, List<GrantRecord>> grants) {
    return ConflictRetry.run(
        () -> changeable(call, name).compose(role -> replace(call, role, grants.apply(role))));
  }

  private Future<HeaderResponse> replace(EtcdCall call, RoleRecord role, List<GrantRecord> grants) {
    return put(
        call,
        PutRoleRequest.newBuilder().setName(role.getName()).setReplaces(role).addAllGrants(grants));
  }

  /** Returns the names of roles in the order in which etcd lists them. */
  static RolesResponse listing(EtcdCall call, Stream<String> names) {
    return RolesResponse.newBuilder()
        .setHeader(call.header(0))
        .addAllRoles(names.sorted().toList())
        .build();
  }
}
