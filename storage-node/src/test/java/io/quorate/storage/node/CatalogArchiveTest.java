package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateGroupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.RemoveGroupRequest;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.group.OwnKeys;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that is restored to a time has the tenants, users and grants of that time. */
@SlowTest
@Tag(Suite.BACKUP)
class CatalogArchiveTest extends BackupCalls {
  @TempDir Path directory;

  @Test
  void whatChangedAfterTheBackupIsRestoredUpToTheTime() throws Exception {
    String backupId;
    long ms;
    try (TestCluster old =
        new TestCluster(directory.resolve("old"), "dev", 1, 1).patient().archiving()) {
      cluster = old;
      old.startAndAwaitReady();
      TestCluster.eventually(
          30_000,
          "store",
          () -> assertThat(old.catalog().getCluster().getBackupStore().getStoreId()).isNotEmpty());
      backupId = backUpAFirstState();
      changeEverything();
      // Only the catalog changes from here on, so no data group causes a cut.
      changeUsers("system", users -> users.getDeleteUserBuilder().setUsername("admin"));
      ms = awaitArchive(backupId);
      createUser("system", "late", "admin");
      var _ = awaitArchive(backupId);
      old.stopAll();

      try (TestCluster next =
          new TestCluster(directory.resolve("new"), "dev", 1, 2).sharing(old).patient()) {
        cluster = next;
        next.startAndAwaitReady();
        RestoreBackupRequest.Builder restore =
            RestoreBackupRequest.newBuilder().setBackupId(backupId).setUntilMs(ms);
        JobRecord job = run(CatalogChange.newBuilder().setRestoreBackup(restore));
        assertThat(job.getBackup().getCatalogAtMs()).as("no change is missing").isZero();
        assertRestored();
      }
    }
  }

  private static String backUpAFirstState() {
    put("default", Map.of("of", "the first default"), Lifetime.FOREVER);
    newTenant("kept", "g1");
    createUser("kept", "leaked", "writer");
    createUser("system", "root", "admin");
    IssuerRecord.Builder issuer =
        IssuerRecord.newBuilder()
            .setName("corp")
            .setUrl("https://login.example.com")
            .setAudience("quorate")
            .setUsernameClaim("sub");
    for (String tenant : List.of("default", "kept")) {
      issuer
          .addGrantsBuilder()
          .setClaim("groups")
          .setValue("x")
          .setTenant(tenant)
          .addRoles("owner");
    }
    var _ = change(CatalogChange.newBuilder().setPutIssuer(issuer));
    return succeeded(create("system")).getBackup().getBackupId();
  }

  private static void changeEverything() {
    changeUsers("kept", users -> users.getDeleteUserBuilder().setUsername("leaked"));
    createUser("kept", "new", "reader");
    var _ =
        change(
            CatalogChange.newBuilder()
                .setDeleteTenant(DeleteTenantRequest.newBuilder().setName("default")));
    TestCluster.eventually(
        60_000,
        "purge",
        () ->
            assertThat(cluster.catalog().getTenantsList())
                .noneMatch(tenant -> tenant.getName().equals("default")));
    newTenant("default", "g1");
    for (int i = 0; i < 2; i++) {
      var _ =
          change(
              CatalogChange.newBuilder()
                  .setCreateGroup(CreateGroupRequest.newBuilder().addVoters("n1")));
    }
    newTenant("in-new-group", "g2");
    newTenant("in-removed-group", "g3");
    var _ = change(CatalogChange.newBuilder().setShareGroups("in-removed-group"));
    var _ =
        run(
            CatalogChange.newBuilder()
                .setRemoveGroup(RemoveGroupRequest.newBuilder().setGroupId("g3").setTarget("g1")));
    put("in-removed-group", Map.of("moved", "yes"), Lifetime.FOREVER);
    var _ = succeeded(restore(succeeded(create("kept")).getBackup().getBackupId(), "copy", 4));
  }

  private static void assertRestored() {
    assertThat(cluster.catalog().getTenantsList())
        .noneMatch(TenantRecord::getSuspended)
        .extracting(TenantRecord::getName)
        .containsExactlyInAnyOrder(
            "system", "default", "kept", "in-new-group", "in-removed-group", "copy");
    assertThat(contents("default")).isEqualTo(Map.of("name", "default"));
    assertThat(contents("in-new-group")).isEqualTo(Map.of("name", "in-new-group"));
    assertThat(contents("in-removed-group"))
        .isEqualTo(Map.of("name", "in-removed-group", "moved", "yes"));
    assertThat(contents("copy")).isEqualTo(Map.of("name", "kept"));
    assertThat(users("system")).containsExactly("root");
    assertThat(users("default")).isEmpty();
    assertThat(users("kept")).containsExactly("new");
    assertThat(cluster.catalog().getIssuers(0).getGrantsList())
        .extracting(IssuerRecord.Grant::getTenant)
        .containsExactly("kept");
  }

  /** Returns the time of a cut that has all earlier changes, once it is archived. */
  private static long awaitArchive(String backupId) throws Exception {
    BackupInfo backup = list(backupId).get(0);
    BackupStore store = new BackupStore(cluster.config("n1").backup());
    long revision = leader(CatalogKeys.GROUP).readOwnLocally(OwnKeys::revision);
    return TestCluster.eventually(
        60_000,
        "an archived cut",
        () -> {
          Cut cut =
              new PointInTime(store, backup, Optional.empty(), () -> false)
                  .find(PointInTime.LATEST, 0, true)
                  .cut();
          assertThat(cut.getCatalog().getPoint().getRevision()).isGreaterThanOrEqualTo(revision);
          return cut.getAtMs();
        });
  }

  private static void newTenant(String name, String groupId) {
    CreateTenantRequest.Builder tenant =
        CreateTenantRequest.newBuilder().setName(name).setShards(4);
    var _ = createTenant(groupId.equals("g1") ? tenant : tenant.addAllowedGroups(groupId));
    TestCluster.eventually(20_000, "routes", () -> routes(tenant(name)).get(0));
    put(name, Map.of("name", name), Lifetime.FOREVER);
  }

  private static void createUser(String tenant, String username, String role) {
    changeUsers(
        tenant,
        users ->
            users.getCreateUserBuilder().setUsername(username).addRoles(role).setPasswordHash("x"));
  }

  private static void changeUsers(String tenant, Consumer<IdentityChange.Builder> request) {
    IdentityChange.Builder users = IdentityChange.newBuilder().setTenant(tenant);
    request.accept(users);
    var _ = change(CatalogChange.newBuilder().setIdentity(users));
  }

  private static List<String> users(String tenant) {
    String prefix = CatalogKeys.users(tenant(tenant).getTenantId());
    return cluster
        .callMeta(
            Methods.CATALOG_LIST,
            ListCatalogRequest.newBuilder().setPrefix(prefix).setLimit(10).build())
        .getRowsList()
        .stream()
        .map(row -> row.getName().substring(prefix.length()))
        .toList();
  }

  private static JobRecord run(CatalogChange.Builder change) {
    return succeeded(change(change));
  }
}
