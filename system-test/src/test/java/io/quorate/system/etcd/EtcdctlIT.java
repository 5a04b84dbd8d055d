package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.tls.ClientCa;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcd's own client on a cluster with TLS, with each way to sign in. */
@SlowTest
@Tag(Suite.ETCD)
class EtcdctlIT {

  @TempDir static Path directory;
  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws Exception {
    Programs.assume("etcdctl");
    etcd = EtcdCluster.start("etcdctl", 1, true);
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  /** Runs a line of the shell, in which etcdctl has the endpoint and these variables. */
  private static String shell(Map<String, String> signIn, String line) throws Exception {
    Map<String, String> environment = new HashMap<>(signIn);
    environment.putAll(
        Map.of(
            "ETCDCTL_ENDPOINTS",
            etcd.url().toString(),
            "ETCDCTL_CACERT",
            etcd.ca().toString(),
            "ETCDCTL_COMMAND_TIMEOUT",
            "60s",
            "ETCDCTL_DIAL_TIMEOUT",
            "60s"));
    return Command.run(List.of("sh", "-c", "{ " + line + "; } 2>&1"), environment, Await.PATIENCE)
        .out();
  }

  private static String open(String line) throws Exception {
    return shell(Map.of(), line);
  }

  @Test
  void keysTransactionsAndWatches() throws Exception {
    assertThat(
            open(
                "etcdctl put k/1 one && etcdctl put k/2 two && etcdctl get k/ --prefix --order DESCEND"))
        .isEqualTo("OK\nOK\nk/2\ntwo\nk/1\none\n");
    assertThat(open("printf 'value(\"k/1\") = \"one\"\\n\\ndel k/1\\n\\n\\n' | etcdctl txn"))
        .isEqualTo("SUCCESS\n\n1\n");
    // The command after the dashes runs for each event, and ends the watch at the deletion.
    assertThat(
            open(
                "etcdctl watch k/1 --rev 1 -- sh -c 'case $ETCD_WATCH_EVENT_TYPE in *DELETE*) kill $PPID;; esac'"))
        .startsWith("PUT\nk/1\none\nDELETE\nk/1\n");
  }

  @Test
  void leasesAndLocks() throws Exception {
    String lease = open("etcdctl lease grant 600").split(" ", -1)[1];

    assertThat(
            open(
                "etcdctl put leased v --lease %1$s && etcdctl lease keep-alive --once %1$s && etcdctl lease timetolive --keys %1$s && etcdctl lease revoke %1$s && etcdctl get leased"
                    .formatted(lease)))
        .containsSubsequence("keepalived with TTL(600)", "attached keys([leased])")
        .endsWith("revoked\n");
    assertThat(open("etcdctl lock mutex echo held")).isEqualTo("held\n");
  }

  @Test
  void statusAndMembers() throws Exception {
    assertThat(open("etcdctl endpoint status && etcdctl endpoint health && etcdctl member list"))
        .containsSubsequence("3.7.4", "true", "is healthy", "started", etcd.url().toString());
    assertThat(open("etcdctl member remove 1")).contains("Unimplemented", "quorate cluster");
  }

  @Test
  void aUserGetsTheKeysOfItsRole() throws Exception {
    assertThat(
            open(
                "etcdctl role add app && etcdctl role grant-permission app --prefix readwrite app/ && etcdctl user add 'bob:"
                    + EtcdCluster.PASSWORD
                    + "' && etcdctl user grant-role bob app && etcdctl role get app"))
        .contains("[app/, app0) (prefix app/)");
    Map<String, String> bob = Map.of("ETCDCTL_USER", "etcd/bob:" + EtcdCluster.PASSWORD);

    assertThat(shell(bob, "etcdctl put app/1 v; etcdctl put other v"))
        .startsWith("OK\n")
        .contains("etcdserver: permission denied");
    assertThat(shell(Map.of("ETCDCTL_USER", "etcd/bob:wrong"), "etcdctl get app/1"))
        .contains("authentication failed, invalid user ID or password");
    assertThat(open("etcdctl role delete app && etcdctl user get bob")).endsWith("Roles:\n");
  }

  @Test
  void aCertificateSignsInToTheTenantOfItsAuthorityOnly() throws Exception {
    for (String tenant : List.of("one", "two")) {
      etcd.staff("tenant create " + tenant + " --shards 1").orFail();
      etcd.staff("etcd client app --tenant " + tenant + " --dir " + directory.resolve(tenant))
          .orFail();
    }

    assertThat(shell(certificate("one"), "etcdctl put whose one && etcdctl get whose"))
        .isEqualTo("OK\nwhose\none\n");
    assertThat(shell(certificate("two"), "etcdctl get whose")).isEmpty();
    assertThat(
            etcd.staff("etcd trust --add " + directory.resolve("one/ca.pem") + " --tenant two")
                .err())
        .contains("another tenant has registered this client CA");

    assertThat(etcd.staff("etcd trust --none --tenant one").err())
        .contains("locks out all certificates from", "--yes");
    etcd.staff("etcd trust --none --yes --tenant one").orFail();
    assertThat(etcd.staff("etcd client other --tenant one --dir " + directory.resolve("one")).err())
        .contains("does not trust the authority");
    assertThat(shell(certificate("one"), "etcdctl get whose"))
        .contains("no tenant has registered its issuer");

    etcd.staff("etcd client app --tenant one --dir " + directory.resolve("new")).orFail();
    etcd.staff("etcd trust --add " + directory.resolve("one/ca.pem") + " --tenant one").orFail();
    assertThat(shell(certificate("new"), "etcdctl get whose")).isEqualTo("whose\none\n");

    etcd.staff("user disable app --tenant two").orFail();
    assertThat(etcd.staff("etcd client app --tenant two --dir " + directory.resolve("two")).err())
        .contains("user app is disabled");
  }

  @Test
  void anAuthorityBelongsToTheHolderOfItsKey() throws Exception {
    etcd.createTenant("holder");
    etcd.createTenant("thief");
    Path files = directory.resolve("holder");
    etcd.owner("holder", "etcd client app --dir " + files).orFail();
    String add =
        "etcd trust --add " + Files.copy(files.resolve("ca.pem"), directory.resolve("public.pem"));
    String withKey = add + " --key " + files.resolve("ca.key");
    assertThat(etcd.owner("thief", add).err()).contains("needs proof of its key");
    etcd.owner("holder", "etcd trust --none --yes").orFail();

    assertThat(etcd.owner("thief", add).err()).contains("needs proof of its key");
    assertThat(etcd.owner("thief", add + " --proof " + files.resolve("app.pem")).err())
        .contains("another common name");
    assertThat(etcd.owner("thief", withKey).err()).contains("is reserved");
    assertThat(etcd.owner("thief", withKey + " --take-over").err()).contains("only operators");
    assertThat(etcd.staff(add + " --tenant thief").err()).contains("is reserved");

    etcd.owner("holder", withKey).orFail();
    assertThat(shell(certificate("holder"), "etcdctl put k v")).isEqualTo("OK\n");
    etcd.owner("holder", "etcd client app --dir " + directory.resolve("next")).orFail();
    String fingerprint =
        ClientCa.parse(Files.readAllBytes(files.resolve("ca.pem"))).get(0).fingerprint();
    assertThat(
            etcd.owner("holder", "etcd distrust --yes " + fingerprint.substring(0, 8))
                .orFail()
                .out())
        .containsOnlyOnce("client CA")
        .doesNotContain(fingerprint);
    etcd.staff(add + " --tenant thief --take-over").orFail();
    assertThat(etcd.owner("holder", "audit list").orFail().out()).contains("client_ca.take_over");
    etcd.staff("audit verify").orFail();
  }

  @ParameterizedTest
  @CsvSource({
    "rsa, genrsa -traditional, true",
    "ec, ecparam -genkey -name secp384r1, true",
    "ed, genpkey -algorithm ed25519, true",
    "exponent, genrsa -3, false"
  })
  void theKeysOfOtherToolsAreProven(String tenant, String generate, boolean isAccepted)
      throws Exception {
    Programs.assume("openssl");
    etcd.createTenant(tenant);
    Path file = directory.resolve(tenant);
    assertThat(
            open(
                "openssl %2$s >%1$s.key && openssl req -x509 -key %1$s.key -subj /CN=etcd-ca -out %1$s.crt && echo made"
                    .formatted(file, generate)))
        .endsWith("made\n");

    Command.Ended added = etcd.owner(tenant, "etcd trust --add " + file + ".crt");

    assertThat(added.out() + added.err())
        .contains(isAccepted ? "client CA  CN=etcd-ca" : "only operators can register");
  }

  private static Map<String, String> certificate(String tenant) {
    return Map.of(
        "ETCDCTL_CERT",
        directory.resolve(tenant + "/app.pem").toString(),
        "ETCDCTL_KEY",
        directory.resolve(tenant + "/app.key").toString());
  }
}
