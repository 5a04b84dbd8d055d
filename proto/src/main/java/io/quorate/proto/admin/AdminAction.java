package io.quorate.proto.admin;

import com.fasterxml.jackson.databind.JavaType;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.AdminRoute;
import io.quorate.client.admin.AuditRequests;
import io.quorate.client.admin.AutopilotRequests;
import io.quorate.client.admin.BackupFileRequests;
import io.quorate.client.admin.BackupRequests;
import io.quorate.client.admin.ClusterRequests;
import io.quorate.client.admin.DefinitionRequests;
import io.quorate.client.admin.EtcdRequests;
import io.quorate.client.admin.GroupRequests;
import io.quorate.client.admin.IssuerRequests;
import io.quorate.client.admin.MachineRequests;
import io.quorate.client.admin.MemberRequests;
import io.quorate.client.admin.MoveRequests;
import io.quorate.client.admin.RequiredPermission;
import io.quorate.client.admin.RevertRequests;
import io.quorate.client.admin.RevocationRequests;
import io.quorate.client.admin.RoleRequests;
import io.quorate.client.admin.SharedCaRequests;
import io.quorate.client.admin.SigningKeyRequests;
import io.quorate.client.admin.TakeoverRequests;
import io.quorate.client.admin.TenantRequests;
import io.quorate.client.admin.UserRequests;
import io.quorate.client.admin.VersionRuleRequests;
import io.quorate.client.admin.ZoneRequests;
import io.quorate.proto.auth.Permission;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An admin API action, as its request record declares it. Immutable.
 *
 * @param path with parameters in braces
 * @param members all members of the request: path, query and body
 */
public record AdminAction<R>(
    Class<? extends AdminRequest<R>> request,
    AdminRoute route,
    String method,
    String path,
    List<Member> members,
    JavaType response) {

  public static final String CONTENT = "content";

  /** Members that are query parameters for every HTTP method, unless the path names them. */
  private static final Set<String> IN_QUERY = Set.of("tenant", "dry_run", "plan_id", "offset");

  private static final Map<String, String> HEADERS =
      Map.of(
          "if_match",
          "If-Match",
          "if_none_match",
          "If-None-Match",
          "backup_key",
          "Quorate-Backup-Key");

  /** The part of the HTTP request that carries a member. */
  public enum Location {
    PATH,
    QUERY,
    HEADER,
    BODY
  }

  /**
   * The action that a request record declares.
   *
   * @throws IllegalArgumentException when the record has no {@link AdminRoute}
   */
  public static <R> AdminAction<R> of(Class<? extends AdminRequest<R>> request) {
    AdminRoute route = request.getAnnotation(AdminRoute.class);
    if (route == null) {
      throw new IllegalArgumentException(request + " declares no route");
    }
    String[] methodAndPath = route.value().split(" ", 2);
    JavaType response =
        ApiJson.MAPPER.constructType(request).findSuperType(AdminRequest.class).containedType(0);
    return new AdminAction<>(
        request, route, methodAndPath[0], methodAndPath[1], Member.of(request), response);
  }

  /** The permission that the caller needs. */
  public Permission permission() {
    return Stream.of(request, request.getEnclosingClass())
        .map(declaration -> declaration.getAnnotation(RequiredPermission.class))
        .filter(Objects::nonNull)
        .findFirst()
        .map(RequiredPermission::value)
        .orElse(Permission.CLUSTER_VIEW);
  }

  /** All actions, sorted by path and method. */
  public static List<AdminAction<?>> all() {
    return Stream.of(
            AuditRequests.class,
            AutopilotRequests.class,
            BackupFileRequests.class,
            BackupRequests.class,
            ClusterRequests.class,
            ZoneRequests.class,
            DefinitionRequests.class,
            EtcdRequests.class,
            GroupRequests.class,
            IssuerRequests.class,
            MachineRequests.class,
            MemberRequests.class,
            MoveRequests.class,
            RevertRequests.class,
            RevocationRequests.class,
            RoleRequests.class,
            SharedCaRequests.class,
            SigningKeyRequests.class,
            TakeoverRequests.class,
            TenantRequests.class,
            UserRequests.class,
            VersionRuleRequests.class)
        .flatMap(capability -> Arrays.stream(capability.getDeclaredClasses()))
        .filter(AdminRequest.class::isAssignableFrom)
        .<AdminAction<?>>map(AdminAction::declaredBy)
        .sorted(Comparator.comparing(action -> action.path + " " + action.method))
        .toList();
  }

  @SuppressWarnings("unchecked") // the response type is irrelevant here
  private static AdminAction<?> declaredBy(Class<?> request) {
    return of((Class<? extends AdminRequest<Object>>) request);
  }

  /** The action's name, such as {@code transferLeader}. */
  public String name() {
    String name = request.getSimpleName();
    return Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  public Location placeOf(Member member) {
    if (path.contains("{" + member.name() + "}")) {
      return Location.PATH;
    }
    if (HEADERS.containsKey(member.name())) {
      return Location.HEADER;
    }
    boolean isInQuery =
        method.equals("GET") || method.equals("DELETE") || IN_QUERY.contains(member.name());
    return isInQuery ? Location.QUERY : Location.BODY;
  }

  public List<Member> membersIn(Location place) {
    return members.stream().filter(member -> placeOf(member) == place).toList();
  }

  /** Whether the request's body is not JSON, but the bytes of its member {@link #CONTENT}. */
  public boolean takesBytes() {
    return members.stream()
        .anyMatch(member -> member.name().equals(CONTENT) && member.rawType() == byte[].class);
  }

  /** The name of a parameter in HTTP. */
  public static String nameOf(Member member) {
    return HEADERS.getOrDefault(member.name(), member.name());
  }
}
