package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RolesResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.harness.Command;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kamaji's calls, with all planes in one tenant and with a tenant for each. */
@SlowTest
@Tag(Suite.ETCD)
class KamajiIT {
  /** More than one page of the catalog's listings. */
  private static final int PLANES = 1_001;

  private static EtcdCluster etcd;

  @TempDir Path directory;
  private CertificateAuthority authority;

  @BeforeAll
  static void start() throws Exception {
    etcd = EtcdCluster.start("kamaji", 1, true);
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  @BeforeEach
  void createAuthority() throws IOException {
    authority = new CertificateAuthority(directory);
    authority.create();
  }

  @Test
  void oneTenantHoldsAThousandPlanes() throws Exception {
    staff("tenant create all --shards 1");
    staff("etcd trust --add " + authority.certificateFile() + " --tenant all");
    staff("user create root --role owner --service-account --tenant all");
    List<String> planes =
        IntStream.range(0, PLANES).mapToObj(i -> new UUID(i, i).toString()).toList();
    String last = planes.get(PLANES - 1);
    try (EtcdClient root = connect("root");
        EtcdClient apiServer = connect(last)) {
      KamajiDriver kamaji = new KamajiDriver(root);
      assertThat(planes).allMatch(kamaji::reconcile);

      assertThat(kamaji.reconcile(last)).isFalse();
      assertThat(kamaji.role(last).getPermList()).containsExactly(KamajiDriver.permission(last));
      assertThat(
              kamaji
                  .auth("RoleList", EmptyRequest.newBuilder(), RolesResponse.getDefaultInstance())
                  .getRolesList())
          .containsAll(planes);
      assertThat(staff("role list --tenant all")).contains(planes);
      assertThat(staff("role show " + last + " --tenant all")).contains("/" + last + "/");
      apiServer.put("/" + last + "/pods/a", "v");
      root.put("/" + last + "0", "not the plane's");
      assertThatThrownBy(() -> apiServer.put("/" + planes.get(0) + "/pods/a", "v"))
          .hasMessage("PERMISSION_DENIED: etcdserver: permission denied");

      assertThat(kamaji.delete(last)).isEqualTo(1);
      assertThat(kamaji.hasUser(last) || kamaji.hasGrant(last)).isFalse();
      assertThat(kamaji.delete(last)).isZero();
      assertThatThrownBy(() -> apiServer.put("/" + last + "/pods/a", "v"))
          .hasMessageStartingWith("PERMISSION_DENIED");
    }
  }

  @Test
  void aDefinitionGrowsBeyondWhatOneRequestHolds() throws Exception {
    staff("tenant create declared --shards 1");
    Path file = directory.resolve("declared.yaml");
    for (int count = 200; count <= 600; count += 200) {
      StringBuilder text = new StringBuilder("tenants:\n- name: declared\n  roles:\n");
      for (int i = 0; i < count; i++) {
        text.append(
            "  - {name: r%1$s, grants: [{verbs: [read, write], prefix: /%1$s/}]}\n"
                .formatted(new UUID(i, i)));
      }
      staff("apply --yes -f " + Files.writeString(file, text));
    }

    assertThat(staff("role list --tenant declared")).contains("r" + new UUID(599, 599));
  }

  @Test
  void eachPlaneIsATenant() throws Exception {
    staff("etcd shared-ca set fleet " + authority.certificateFile());
    bind("fleet", "root --role owner", "kamaji");
    bind("fleet", "one", "one");
    try (EtcdClient root = connect("root");
        EtcdClient one = connect("one");
        EtcdClient unbound = connect("unbound")) {
      KamajiDriver kamaji = new KamajiDriver(root);
      assertThat(List.of("one", "unbound")).allMatch(kamaji::reconcile);
      one.put("/one/pods/a", "v");

      // Kamaji's users of the same names are in its own tenant, and receive no client.
      assertThatThrownBy(() -> unbound.put("/unbound/pods/a", "v"))
          .hasMessageContaining("bound to no tenant");
      assertThat(staff("etcd show --tenant one"))
          .contains("bound CN   one, of the shared CA fleet");
      assertThat(staff("etcd shared-ca list")).contains("root signs in to tenant kamaji");

      assertThat(kamaji.delete("one")).isZero();
      assertThat(count(one, "/one/pods/a")).isEqualTo(1);
      staff("tenant delete one --yes");
      assertThatThrownBy(() -> count(one, "/one/pods/a")).isInstanceOf(EtcdClient.Failure.class);
    }
  }

  @Test
  void aMigrationFailsUnlessRootIsBoundToThePlanesTenant() throws Exception {
    staff("etcd shared-ca set store " + authority.certificateFile());
    bind("store", "root --role owner", "manager");
    bind("store", "guest", "guest");
    etcd.createTenant("elsewhere");
    try (EtcdClient root = connect("root");
        EtcdClient guest = connect("guest");
        EtcdClient other = etcd.client().signIn("elsewhere/ann", EtcdCluster.PASSWORD)) {
      KamajiDriver here = new KamajiDriver(root);
      KamajiDriver there = new KamajiDriver(other);
      other.put("/guest/arrives", "v");
      other.put("/second/arrives", "v");
      guest.put("/guest/leaves", "v");

      String advice = "quorate etcd shared-ca bind NAME root --tenant TENANT";
      assertThatThrownBy(() -> there.migrate("guest", here)).hasMessageContaining(advice);
      assertThatThrownBy(() -> here.migrate("guest", there)).hasMessageContaining(advice);
      assertThatThrownBy(() -> root.putIf("/guest/k", 0, "v")).hasMessageContaining(advice);
      assertThat(count(root, "health")).isZero();

      staff("role create migration --read /guest/ --write /guest/ --tenant guest");
      staff("etcd shared-ca bind store root --tenant guest --role migration --take-over");
      there.migrate("guest", here);
      here.migrate("guest", there);
      assertThat(count(guest, "/guest/arrives")).isOne();
      assertThat(count(other, "/guest/leaves")).isOne();
      String denied = "PERMISSION_DENIED: etcdserver: permission denied";
      assertThatThrownBy(() -> there.migrate("second", here)).hasMessage(denied);
      assertThatThrownBy(() -> here.migrate("second", there)).hasMessage(denied);
      assertThatThrownBy(() -> here.reconcile("second")).hasMessage(denied);

      staff("etcd shared-ca bind store root --tenant manager --take-over");
      assertThat(here.reconcile("guest")).isTrue();
      assertThatThrownBy(() -> here.migrate("guest", there)).hasMessageContaining(advice);
    }
  }

  @Test
  void changesOfBindingsReachOpenConnections() throws Exception {
    staff("etcd shared-ca set moving " + authority.certificateFile());
    bind("moving", "app", "first");
    etcd.createTenant("second");
    try (EtcdClient app = connect("app")) {
      app.put("k", "first");
      endsAWatch(app, "etcd shared-ca bind moving app --tenant second --take-over");
      assertThat(count(app, "k")).isZero();
      endsAWatch(app, "etcd shared-ca unbind moving app --yes");
      assertThatThrownBy(() -> count(app, "k")).hasMessageContaining("bound to no tenant");
    }
    staff("etcd shared-ca bind moving app --tenant first");
    try (EtcdClient app = connect("app")) {
      endsAWatch(app, "etcd shared-ca delete moving --yes");
      assertThatThrownBy(() -> count(app, "k")).hasMessageContaining("no tenant has registered");
    }
    assertThat(etcd.owner("second", "etcd trust --add " + authority.certificateFile()).err())
        .contains("is reserved");
    assertThat(etcd.owner("second", "audit list").orFail().out())
        .contains("shared_ca.bind", "shared_ca.unbind", "user.create");
    staff("audit verify");
  }

  private static void endsAWatch(EtcdClient client, String command) throws IOException {
    try (EtcdClient.Messages<WatchResponse> watch = client.watches()) {
      watch.send(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k"))));
      assertThat(watch.next().getCreated()).isTrue();

      staff(command);

      assertThatThrownBy(watch::next).isInstanceOf(EtcdClient.Failure.class);
    }
  }

  private static long count(EtcdClient client, String key) {
    return client.range(RangeRequest.newBuilder().setKey(bytes(key))).getCount();
  }

  @Test
  void rolesThatAnExistingUserLacksAreNotIgnoredSilently() throws IOException {
    staff("tenant create twice --shards 1");
    String client = "etcd client app --tenant twice --dir " + directory.resolve("twice");

    etcd.staff(client + " --role reader").orFail();

    Command.Ended other = etcd.staff(client + " --role owner");

    assertThat(other.exitCode()).isEqualTo(6);
    assertThat(other.err()).contains("exists with other roles (reader)");
  }

  private static void bind(String sharedCa, String name, String tenant) throws IOException {
    staff("tenant create " + tenant + " --shards 1");
    staff("etcd shared-ca bind " + sharedCa + " " + name + " --tenant " + tenant);
  }

  private EtcdClient connect(String name) throws IOException {
    Path certificate =
        authority.issue(CertificateKind.CLIENT, name, List.of(), List.of(), Duration.ofDays(1));
    return new EtcdClient(etcd.url(), etcd.ca(), certificate, authority.privateKey(name));
  }

  private static String staff(String line) throws IOException {
    return etcd.staff(line).orFail().out();
  }
}
