package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.ReservedPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Client certificates with keys that only one of the two TLS libraries supports. */
@SlowTest
@Tag(Suite.ETCD)
class ClientKeysIT {
  private static final String P256 = "ec -pkeyopt ec_paramgen_curve:P-256";
  private static final String CURL =
      "curl -s -o body -w '%%{http_code}' --noproxy '*' --cacert %s %s/v3/kv/%s -d '{\"key\": \"YQ==\"}' %s";

  @TempDir static Path directory;
  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws Exception {
    Programs.assume("openssl");
    Programs.assume("curl");
    // With --etcd, the port would also serve clients without a certificate.
    String address = "127.0.0.1:" + ReservedPort.next();
    DevCluster.Options options =
        new DevCluster.Options(1, 1, Map.of("QUORATE_ETCD_LISTEN", address), true);
    etcd =
        new EtcdCluster(
            DevCluster.start("client-keys", options.forBusyMachine()),
            URI.create("https://" + address));
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  /** Each case has its own address, because the gateway remembers which of them need the JDK. */
  @ParameterizedTest
  @CsvSource({
    "11, ed25519, ed25519, 200",
    "12, ec -pkeyopt ec_paramgen_curve:P-521, ec -pkeyopt ec_paramgen_curve:P-521, 200",
    "13, rsa:2048, rsa:2048, 200",
    "14, " + P256 + ", ed25519, 400 200"
  })
  void clientsWithAnyKindOfKeySignIn(int host, String caKey, String clientKey, String statuses)
      throws Exception {
    String tenant = "keys" + host;
    Path files = createTenant(etcd, tenant, caKey, clientKey);

    try {
      for (String status : statuses.split(" ", -1)) {
        assertThat(shell(files, curl(etcd, "range", signedIn(host)))).isEqualTo(status);
      }
    } finally {
      etcd.staff("etcd trust --none --yes --tenant " + tenant).orFail();
    }
  }

  @Test
  void aClientWithAnUnsupportedKeyNeverReachesTheAnonymousTenant() throws Exception {
    try (EtcdCluster open = EtcdCluster.start("client-keys-open", 1, true)) {
      Path usual = createTenant(open, "usual", P256, P256);
      Path rare = createTenant(open, "rare", P256, "ed25519");

      assertThat(shell(rare, curl(open, "put", signedIn(21)))).isEqualTo("200");
      String burst = "for i in $(seq 40); do %s; done".formatted(curl(open, "range", signedIn(22)));
      assertThat(shell(usual, burst)).isEqualTo("200".repeat(40));
      // On a busy machine, the burst may be over.
      if (shell(rare, curl(open, "put", signedIn(23))).equals("503")) {
        assertThat(shell(rare, curl(open, "put", signedIn(23)))).isEqualTo("200");
      }

      assertThat(shell(rare, curl(open, "range", signedIn(21)))).isEqualTo("200");
      assertThat(rare.resolve("body")).content().contains("\"version\":\"2\"");
      assertThat(shell(rare, curl(open, "range", "--interface 127.0.0.21"))).isEqualTo("200");
      assertThat(rare.resolve("body")).content().doesNotContain("kvs");
    }
  }

  /** Returns the directory of the tenant's authority and its client's certificate. */
  private static Path createTenant(
      EtcdCluster cluster, String tenant, String caKey, String clientKey) throws Exception {
    Path files = Files.createDirectory(directory.resolve(tenant));
    shell(
        files,
        "openssl req -x509 -nodes -newkey %s -subj /CN=ca -keyout ca.key -out ca.pem && openssl req -x509 -nodes -newkey %s -subj /CN=app -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -keyout app.key -out app.pem"
            .formatted(caKey, clientKey));
    cluster.staff("tenant create %s --shards 1".formatted(tenant)).orFail();
    cluster.staff("user create app --role writer --service-account --tenant " + tenant).orFail();
    cluster
        .staff("etcd trust --add %s --tenant %s".formatted(files.resolve("ca.pem"), tenant))
        .orFail();
    return files;
  }

  private static String signedIn(int host) {
    return "--interface 127.0.0.%s --cert app.pem --key app.key".formatted(host);
  }

  /** A command that sends a request for one key, and prints its HTTP status. */
  private static String curl(EtcdCluster cluster, String route, String options) {
    return CURL.formatted(cluster.ca(), cluster.url(), route, options);
  }

  private static String shell(Path in, String line) throws Exception {
    return Command.run(List.of("sh", "-c", "cd " + in + " && " + line), Map.of(), Await.PATIENCE)
        .orFail()
        .out();
  }
}
