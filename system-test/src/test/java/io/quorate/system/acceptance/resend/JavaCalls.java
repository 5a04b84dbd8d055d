package io.quorate.system.acceptance.resend;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Admin;
import io.quorate.client.Batch;
import io.quorate.client.BulkWrite;
import io.quorate.client.Identities;
import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.NewTenant;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantRequests.SuspendTenant;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** One call of each method of the Java library that changes something. */
final class JavaCalls {
  private static final byte[] KEY = "r/k".getBytes(UTF_8);
  private static final byte[] PREFIX = "r/".getBytes(UTF_8);
  private static final byte[] ZERO = {'0'};
  private static final Duration HOUR = Duration.ofHours(1);

  /**
   * A call.
   *
   * @param route the request whose response is lost; empty for the first change
   */
  record Call(String method, String route, Executable body) {}

  final List<Call> all = new ArrayList<>();

  JavaCalls(QuorateClient owner, QuorateClient staff, QuorateClient leaving, Path files) {
    keys(owner.kv());
    leases(owner);
    identities(owner.identities());
    admin(staff.admin(), files, "https://" + staff.server().getAuthority() + "/corp");
    add("Auth.changePassword", () -> leaving.auth().changePassword("default", "pat", "a", "b"));
    add("Auth.logout", () -> leaving.auth().logout());
  }

  private void keys(Kv kv) {
    add("Kv.append", () -> kv.append(KEY, ZERO));
    add("Kv.batch", () -> kv.batch(new Batch().put(KEY, ZERO)));
    add("Kv.bulk", () -> kv.bulk(new BulkWrite().put(KEY, ZERO)));
    add("Kv.commit", () -> kv.commit(Transaction.when().then().put(KEY, ZERO).build()));
    add("Kv.delete", () -> kv.delete("r/k"));
    add("Kv.deletePrefix", () -> kv.deletePrefix(PREFIX));
    add("Kv.expire", () -> kv.expire(KEY, HOUR.multipliedBy(2)));
    add("Kv.increment", () -> kv.increment(KEY, 1));
    add("Kv.persist", () -> kv.persist(KEY));
    add("Kv.put", () -> kv.put(KEY, ZERO));
    add(
        "Kv.transact",
        () ->
            kv.transact(transaction -> {
              transaction.put(KEY, ZERO);
              return true;
            }));
    add("Kv.purge", () -> kv.purge(KEY));
    add("Kv.purgeAll", kv::purgeAll);
    add("Kv.purgePrefix", () -> kv.purgePrefix(PREFIX));
    add("Kv.compact", () -> kv.compact(0));
    add("Kv.raiseRevision", kv::raiseRevision);
  }

  private void leases(QuorateClient owner) {
    var leases = owner.leases();
    var locks = owner.locks();
    var elections = owner.elections();
    add("Leases.grant", () -> leases.grant(HOUR, 7313));
    add("Leases.hold", () -> leases.hold(HOUR).abandon());
    add("Leases.keepAlive", () -> leases.keepAlive(7312));
    add("Leases.revoke", () -> leases.revoke(7312));
    add("Lease.close", "DELETE", () -> leases.hold(HOUR).close());
    add("Locks.lock", "POST /v1/locks", () -> locks.lock("a", HOUR).close());
    add("Locks.tryLock", "POST /v1/locks", () -> locks.tryLock("a", HOUR).orElseThrow().close());
    add("Held.close", "DELETE", () -> locks.lock("a", HOUR).close());
    add(
        "Held.close",
        "DELETE",
        () -> locks.tryLock("a", leases.hold(HOUR), HOUR).orElseThrow().close());
    add(
        "Elections.campaign",
        "POST /v1/elections",
        () -> elections.campaign("a", ZERO, HOUR).close());
    add("Held.close", "DELETE", () -> elections.campaign("a", ZERO, HOUR).close());
    add("Leadership.proclaim", "PUT", () -> elections.campaign("b", ZERO, HOUR).proclaim(KEY));
  }

  private void identities(Identities users) {
    List<String> owner = List.of("owner");
    add("Identities.createApiKey", () -> users.createApiKey("a", "eve", List.of(), "1d"));
    add("Identities.createServiceAccount", () -> users.createServiceAccount("fresh", owner));
    add("Identities.createUser", () -> users.createUser("fresh", owner, null));
    add("Identities.deleteApiKey", () -> users.deleteApiKey("2k0123456789abcdef"));
    add("Identities.deleteUser", () -> users.deleteUser("eve"));
    add("Identities.endSessions", () -> users.endSessions("eve", null));
    add("Identities.resetPassword", () -> users.resetPassword("pat"));
    add("Identities.setDisabled", () -> users.setDisabled("mal", false));
    add("Identities.setRoles", () -> users.setRoles("eve", owner));
  }

  private void admin(Admin admin, Path files, String issuer) {
    List<GrantInfo> grants = List.of(GrantInfo.ofPrefix(true, true, ZERO));
    add("Admin.call", () -> admin.call(new SuspendTenant("acme")));
    add("Admin.compact", () -> admin.compact("g1", null));
    add("Admin.createRole", () -> admin.createRole("default", "fresh", grants));
    add("Admin.createSnapshot", () -> admin.createSnapshot("g1", null));
    add(
        "Admin.createTenant",
        () -> admin.createTenant(new NewTenant("fresh", 1, List.of(), null, null, null)));
    add("Admin.deleteIssuer", () -> admin.deleteIssuer("corp"));
    add("Admin.deleteRole", () -> admin.deleteRole("default", "billing"));
    add("Admin.deleteTenant", () -> admin.deleteTenant("acme", "7d"));
    add("Admin.deleteVersionRule", () -> admin.deleteVersionRule("default", PREFIX));
    add("Admin.putIssuer", () -> admin.putIssuer("corp", issuer, "mine", "sub", List.of()));
    add("Admin.resumeTenant", () -> admin.resumeTenant("paused"));
    add("Admin.rotateSigningKey", () -> admin.rotateSigningKey(null));
    add("Admin.setHistoryWindow", () -> admin.setHistoryWindow("acme", "2m"));
    add("Admin.setQuota", () -> admin.setQuota("acme", new StorageQuota(null, 5L, null)));
    add("Admin.setVersionRule", () -> admin.setVersionRule("default", PREFIX, 5));
    add("Admin.suspendTenant", () -> admin.suspendTenant("acme"));
    add("Admin.transferLeader", () -> admin.transferLeader("g1", null));
    add("Admin.undeleteTenant", () -> admin.undeleteTenant("gone"));
    add("Admin.updateRole", () -> admin.updateRole("default", "billing", grants));
    add("Audit.update", () -> admin.audit().update(Map.of("max_age", "90d")));
    add(
        "BackupTransfers.upload",
        () -> {
          try (InputStream file = Files.newInputStream(files.resolve("acme.qbackup"))) {
            admin.backupTransfers().upload(file, null, (_, _) -> {});
          }
        });
  }

  private void add(String method, Executable body) {
    add(method, "", body);
  }

  private void add(String method, String route, Executable body) {
    all.add(new Call(method, route, body));
  }

  /**
   * The public methods of all classes that a client hands out, and that can send a request. A
   * blocking method waits for its non-blocking twin, so the two count as one.
   */
  static Set<String> publicMethods() {
    Set<String> methods = new TreeSet<>();
    collect(QuorateClient.class, new HashSet<>(), methods);
    return methods;
  }

  private static void collect(Type type, Set<Type> seen, Set<String> methods) {
    if (type instanceof ParameterizedType generic) {
      Stream.of(generic.getActualTypeArguments()).forEach(each -> collect(each, seen, methods));
    } else if (type instanceof Class<?> one && canSend(one, new HashSet<>()) && seen.add(one)) {
      collect(one.getSuperclass(), seen, methods);
      for (Method method : one.getDeclaredMethods()) {
        if (Modifier.isPublic(method.getModifiers()) && !method.isSynthetic()) {
          methods.add(one.getSimpleName().replace("Async", "") + "." + method.getName());
          collect(method.getGenericReturnType(), seen, methods);
        }
      }
    }
  }

  private static boolean canSend(Class<?> type, Set<Class<?>> seen) {
    return type != null
        && type.getPackageName().equals(QuorateClient.class.getPackageName())
        && seen.add(type)
        && (type.getSimpleName().equals("Transport")
            || canSend(type.getSuperclass(), seen)
            || Stream.of(type.getDeclaredFields())
                .map(Field::getType)
                .anyMatch(field -> canSend(field, seen)));
  }
}
