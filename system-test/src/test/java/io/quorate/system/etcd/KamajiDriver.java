package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;

import com.google.protobuf.Message;
import io.quorate.etcd.v3.AuthStatusResponse;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.KeyPermission;
import io.quorate.etcd.v3.NameRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RoleGetResponse;
import io.quorate.etcd.v3.RoleGrantPermissionRequest;
import io.quorate.etcd.v3.RoleRequest;
import io.quorate.etcd.v3.RolesResponse;
import io.quorate.etcd.v3.UserAddRequest;
import io.quorate.etcd.v3.UserGrantRoleRequest;

/** Makes the calls with which Kamaji manages a plane, whose user and schema have one name here. */
record KamajiDriver(EtcdClient root) {
  private static final String NO_USER = "FAILED_PRECONDITION: etcdserver: user name not found";
  private static final String NO_ROLE = "FAILED_PRECONDITION: etcdserver: role name not found";

  /** Creates what is missing, and returns whether anything was. */
  boolean reconcile(String plane) {
    auth("AuthStatus", EmptyRequest.newBuilder(), AuthStatusResponse.getDefaultInstance());
    boolean lacksUser = !hasUser(plane);
    if (lacksUser) {
      UserAddRequest.Builder user = UserAddRequest.newBuilder().setName(plane);
      user.setPassword("Kamaji sends a password too").getOptionsBuilder().setNoPassword(true);
      change("UserAdd", user);
    }
    boolean lacksGrant = !hasGrant(plane);
    if (lacksGrant) {
      change("RoleAdd", NameRequest.newBuilder().setName(plane));
      change(
          "RoleGrantPermission",
          RoleGrantPermissionRequest.newBuilder().setName(plane).setPerm(permission(plane)));
      change("UserGrantRole", UserGrantRoleRequest.newBuilder().setUser(plane).setRole(plane));
    }
    return lacksUser || lacksGrant;
  }

  /** Removes a plane, and returns the number of its deleted keys. */
  long delete(String plane) {
    if (hasGrant(plane)) {
      change("RoleDelete", RoleRequest.newBuilder().setRole(plane));
    }
    KeyPermission keys = permission(plane);
    DeleteRangeRequest prefix =
        DeleteRangeRequest.newBuilder()
            .setKey(keys.getKey())
            .setRangeEnd(keys.getRangeEnd())
            .build();
    long deleted =
        root.call("etcdserverpb.KV/DeleteRange", prefix, DeleteRangeResponse.getDefaultInstance())
            .getDeleted();
    if (hasUser(plane)) {
      change("UserDelete", NameRequest.newBuilder().setName(plane));
    }
    return deleted;
  }

  /** Copies a plane's keys to another data store. Kamaji switches to it unless this throws. */
  void migrate(String plane, KamajiDriver target) {
    target.auth("AuthStatus", EmptyRequest.newBuilder(), AuthStatusResponse.getDefaultInstance());
    KeyPermission keys = permission(plane);
    root.range(RangeRequest.newBuilder().setKey(keys.getKey()).setRangeEnd(keys.getRangeEnd()))
        .getKvsList()
        .forEach(
            row -> target.root.put(row.getKey().toStringUtf8(), row.getValue().toStringUtf8()));
  }

  static KeyPermission permission(String plane) {
    return KeyPermission.newBuilder()
        .setPermType(KeyPermission.Type.READWRITE)
        .setKey(bytes("/" + plane + "/"))
        .setRangeEnd(bytes("/" + plane + "0"))
        .build();
  }

  boolean hasUser(String plane) {
    return succeeds(() -> user(plane), NO_USER);
  }

  boolean hasGrant(String plane) {
    return succeeds(() -> role(plane), NO_ROLE) && user(plane).getRolesList().contains(plane);
  }

  RoleGetResponse role(String plane) {
    return auth(
        "RoleGet", RoleRequest.newBuilder().setRole(plane), RoleGetResponse.getDefaultInstance());
  }

  private RolesResponse user(String plane) {
    return auth(
        "UserGet", NameRequest.newBuilder().setName(plane), RolesResponse.getDefaultInstance());
  }

  /** Kamaji recognizes an absence by the exact status and text, and fails on any other error. */
  private static boolean succeeds(Runnable call, String absence) {
    try {
      call.run();
      return true;
    } catch (EtcdClient.Failure failure) {
      if (absence.equals(failure.getMessage())) {
        return false;
      }
      throw failure;
    }
  }

  private void change(String method, Message.Builder request) {
    auth(method, request, HeaderResponse.getDefaultInstance());
  }

  <R extends Message> R auth(String method, Message.Builder request, R prototype) {
    return root.call("etcdserverpb.Auth/" + method, request.build(), prototype);
  }
}
