package io.quorate.system.bench.age;

import static io.quorate.system.bench.age.AgeLoad.expect;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.TenantRequests.DeleteTenant;
import io.quorate.client.admin.TenantRequests.ListTenants;
import io.quorate.client.admin.VersionRuleRequests.SetVersionRule;
import io.quorate.system.bench.age.AgeLoad.Work;
import io.quorate.system.harness.Await;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.ServiceTenants;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;

/** The loads that only Quorate has: kept versions, tenants, backups and moves. */
final class TenantLoads {
  static final int VERSIONED_KEYS = 4;

  private static final int TENANT_KEYS = 1_000;
  private static final String PREFIX = "data/";

  private final URI gateway;
  private final Moves moves;
  private final Admin admin;
  private int nextTenant;

  TenantLoads(URI gateway, Moves moves) {
    this.gateway = gateway;
    this.moves = moves;
    this.admin = moves.staff().admin();
  }

  static AgeLoad keptVersions(AgedQuorate store, Scale scale) {
    store.client().admin().call(new SetVersionRule("default", "config/".getBytes(UTF_8), 10));
    List<String> keys =
        IntStream.range(0, scale.of(2_000)).mapToObj(i -> "config/" + i % VERSIONED_KEYS).toList();
    return new AgeLoad(
        "Put with ten kept versions",
        () -> {
          store.put(keys);
          return new Work(keys.size(), keys.size());
        });
  }

  AgeLoad tenants() {
    return new AgeLoad(
        "Tenant: create, fill and delete",
        () -> {
          String name = "guest-" + nextTenant++;
          createFilled(name).client().close();
          admin.call(new DeleteTenant(name, name, "0s"));
          Await.untilTrue(
              "the purge of " + name,
              () ->
                  admin.call(new ListTenants()).stream()
                      .noneMatch(tenant -> tenant.name().equals(name)));
          return new Work(1, 2 * TENANT_KEYS);
        });
  }

  /** Backs up the tenant of the other loads, which must have so many keys. */
  AgeLoad backups(long keys) {
    return new AgeLoad(
        "Backup: create and delete",
        () -> {
          JobInfo job = moves.awaitOk(admin.call(new CreateBackup("default")));
          String id = job.target().substring("backup/".length());
          expect("keys in the backup", admin.call(new GetBackup(id)).keys(), keys);
          admin.call(new DeleteBackup(id));
          return new Work(1, 0);
        });
  }

  /** Moves a tenant of its own, because a copy of the other loads' keys would hide their age. */
  AgeLoad moves() throws InterruptedException {
    String name = "nomad";
    AgedQuorate store = createFilled(name);
    moves.move(name, "g1");
    return new AgeLoad(
        "Move of a tenant",
        () -> {
          moves.move(name, moves.owners(name).contains("g1") ? "g2" : "g1");
          expect("moved keys", store.count(PREFIX), (long) TENANT_KEYS);
          return new Work(1, 0);
        });
  }

  /** Signs in with an API key, because hashing a password would cost more than all the rest. */
  private AgedQuorate createFilled(String name) {
    String key = ServiceTenants.create(admin, name, 2, List.of());
    QuorateClient client = AgeRuns.client(gateway);
    var _ = client.auth().loginWithApiKey(key);
    AgedQuorate store = new AgedQuorate(client);
    store.create(AgeLoad.keys(PREFIX, 0, TENANT_KEYS));
    return store;
  }
}
