package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.KeyPermission;
import io.quorate.etcd.v3.NameRequest;
import io.quorate.etcd.v3.RoleGetResponse;
import io.quorate.etcd.v3.RoleGrantPermissionRequest;
import io.quorate.etcd.v3.RoleRequest;
import io.quorate.etcd.v3.RoleRevokePermissionRequest;
import io.quorate.etcd.v3.RolesResponse;
import io.quorate.etcd.v3.UserAddRequest;
import io.quorate.etcd.v3.UserGrantRoleRequest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Stops the writes to one prefix, by taking the right to write it from etcd's roles. The role
 * {@code root} can't be limited.
 *
 * @param probeUser a user with the limited roles, which exists only during the verification
 */
record RoleFence(String probeUser, List<Grant> grants) implements Fence {
  private static final String ALTERNATIVE =
      "; to stop the writes to all keys of this etcd instead, add --fence alarm";

  /** A role's right to write a range, whose bounds are in base64. */
  record Grant(String role, String key, String rangeEnd, boolean reads) {
    KeyPermission.Builder range() {
      return KeyPermission.newBuilder().setKey(decode(key)).setRangeEnd(decode(rangeEnd));
    }

    private static ByteString decode(String text) {
      return ByteString.copyFrom(Base64.getDecoder().decode(text));
    }

    private static String encode(ByteString bytes) {
      return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
  }

  RoleFence {
    Objects.requireNonNull(probeUser);
    grants = List.copyOf(grants);
  }

  /** Finds the rights to take away, and throws if that would not fence exactly the prefix. */
  static RoleFence plan(Source source, Prefix prefix, String migrationId) {
    String probeUser = "quorate-probe-" + migrationId;
    if (!hasAuthentication(source, probeUser)) {
      throw impossible("etcd's authentication is off");
    }
    List<Grant> grants = new ArrayList<>();
    for (String role :
        source
            .call("Auth/RoleList", EmptyRequest.getDefaultInstance(), RolesResponse.parser())
            .getRolesList()) {
      if (!role.equals("root")) {
        addGrants(source, role, prefix, grants);
      }
    }
    if (grants.isEmpty()) {
      throw impossible("only the role root may write it, and that role can't be limited");
    }
    return new RoleFence(probeUser, grants);
  }

  private static void addGrants(Source source, String role, Prefix prefix, List<Grant> grants) {
    RoleRequest request = RoleRequest.newBuilder().setRole(role).build();
    List<KeyPermission> rights =
        source.call("Auth/RoleGet", request, RoleGetResponse.parser()).getPermList();
    for (KeyPermission right : rights) {
      if (right.getPermType() == KeyPermission.Type.READ || !prefix.overlaps(right)) {
        continue;
      } else if (!prefix.contains(right)) {
        throw impossible("one permission of the role " + role + " covers it and other keys");
      } else if (rights.stream().filter(any -> any.getKey().equals(right.getKey())).count() > 1) {
        // A grant replaces only the first permission with its key, and otherwise adds another.
        throw impossible(
            "several permissions of the role %s start at the key %s, and etcd can't change those; keep only the widest"
                .formatted(role, Prefix.show(right.getKey())));
      }
      grants.add(
          new Grant(
              role,
              Grant.encode(right.getKey()),
              Grant.encode(right.getRangeEnd()),
              right.getPermType() == KeyPermission.Type.READWRITE));
    }
  }

  /** etcd 3.4 has no AuthStatus, but all releases say at a sign-in that authentication is off. */
  private static boolean hasAuthentication(Source source, String unknownUser) {
    try {
      return !source
          .retried(() -> source.authenticate(new Source.Login(unknownUser, "")))
          .isEmpty();
    } catch (SourceException e) {
      if (e.says("authentication failed")) {
        return true;
      }
      throw e;
    }
  }

  private static CliException impossible(String reason) {
    return CliException.conflict("the prefix can't be fenced: " + reason + ALTERNATIVE);
  }

  @Override
  public void raise(Source source) {
    for (Grant grant : grants) {
      KeyPermission.Builder range = grant.range();
      if (grant.reads()) {
        source.change("Auth/RoleGrantPermission", request(grant, KeyPermission.Type.READ));
      } else {
        source.change(
            "Auth/RoleRevokePermission",
            RoleRevokePermissionRequest.newBuilder()
                .setRole(grant.role())
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd()),
            "permission is not granted");
      }
    }
  }

  private static RoleGrantPermissionRequest.Builder request(Grant grant, KeyPermission.Type type) {
    return RoleGrantPermissionRequest.newBuilder()
        .setName(grant.role())
        .setPerm(grant.range().setPermType(type));
  }

  @Override
  public void verify(Source source, Prefix prefix) {
    Source.Login probe = new Source.Login(probeUser, UUID.randomUUID().toString());
    deleteProbeUser(source);
    source.change(
        "Auth/UserAdd",
        UserAddRequest.newBuilder().setName(probeUser).setPassword(probe.password()),
        "user name already exists");
    try {
      for (String role : roles()) {
        source.change(
            "Auth/UserGrantRole",
            UserGrantRoleRequest.newBuilder().setUser(probeUser).setRole(role),
            "role name not found");
      }
      String token = source.retried(() -> source.authenticate(probe));
      Fence.probe(
          (method, request) -> source.callAs(token, method, request),
          prefix,
          grants.stream().map(grant -> grant.range().getKey()).toList(),
          "permission denied");
    } finally {
      deleteProbeUser(source);
    }
  }

  private void deleteProbeUser(Source source) {
    source.change(
        "Auth/UserDelete", NameRequest.newBuilder().setName(probeUser), "user name not found");
  }

  @Override
  public void lift(Source source) {
    for (Grant grant : grants) {
      var type = grant.reads() ? KeyPermission.Type.READWRITE : KeyPermission.Type.WRITE;
      source.change("Auth/RoleGrantPermission", request(grant, type), "role name not found");
    }
    deleteProbeUser(source);
  }

  private List<String> roles() {
    return grants.stream().map(Grant::role).distinct().toList();
  }

  @Override
  public String describe() {
    return "limiting the roles %s to reads; users with the role root can still write"
        .formatted(String.join(", ", roles()));
  }
}
