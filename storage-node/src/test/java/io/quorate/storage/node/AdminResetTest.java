package io.quorate.storage.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.rpc.Methods;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reset of an administrator with a node's configuration. */
@SlowTest
@Tag(Suite.ACCESS)
class AdminResetTest {
  @TempDir Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void everyNodeFindsTheLeaderOverTlsButAClientCertificateIsRejected() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, "dev", 3, 1, Optional.of(new TestCertificates("gateway")))) {
      cluster.startAndAwaitReady();

      for (String node : cluster.runningNodes()) {
        assertThat(reset(node, "admin", Map.of())).as("%s", err).isZero();
        assertThat(
                Passwords.ARGON2ID.check(
                    out.toString(UTF_8).strip(), user(cluster, "admin").getPasswordHash()))
            .isTrue();
      }

      UserRecord before = user(cluster, "admin");
      Path certificate = cluster.config("n1").tls().orElseThrow().certificate();
      Map<String, String> client =
          Map.of(
              "QUORATE_TLS_CERTIFICATE",
              certificate.resolveSibling("client.pem").toString(),
              "QUORATE_TLS_PRIVATE_KEY",
              certificate.resolveSibling("client.key").toString());
      assertThat(reset("n1", "admin", client)).as("%s", err).isOne();
      assertThat(err.toString(UTF_8)).contains("the cluster's own processes");
      assertThat(user(cluster, "admin")).isEqualTo(before);
    }
  }

  @Test
  void aDisabledViewerBecomesAnAdministratorOnlyWithTheClusterSecret() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, "dev", 1, 1)) {
      cluster.startAndAwaitReady();
      change(
          cluster,
          IdentityChange.newBuilder()
              .setCreateUser(
                  CreateUserRequest.newBuilder()
                      .setUsername("ada")
                      .addRoles("viewer")
                      .setPasswordHash("lost")));
      change(
          cluster,
          IdentityChange.newBuilder()
              .setUpdateUser(UpdateUserRequest.newBuilder().setUsername("ada").setDisabled(true)));
      Path other = Files.writeString(directory.resolve("other"), "another secret ".repeat(4));

      assertThat(reset("n1", "ada", Map.of("QUORATE_CLUSTER_SECRET_FILE", other.toString())))
          .isOne();
      assertThat(out.size()).isZero();
      assertThat(user(cluster, "ada").getDisabled()).isTrue();

      assertThat(reset("n1", "nobody", Map.of())).isOne();
      assertThat(err.toString(UTF_8)).contains("its administrators: admin");

      assertThat(reset("n1", "ada", Map.of())).as("%s", err).isZero();
      UserRecord ada = user(cluster, "ada");
      assertThat(ada.getDisabled()).isFalse();
      assertThat(ada.getRolesList()).containsExactly("viewer", "admin");
      assertThat(ada.getOneTimeUntilMs()).isPositive();
    }
  }

  /** Runs the command with a configuration that lacks {@code peers}, as the chart's does. */
  private int reset(String node, String username, Map<String, String> environment)
      throws Exception {
    String config = Files.readString(directory.resolve(node + ".yaml")).replaceAll("peers: .*", "");
    Path file = Files.writeString(directory.resolve("reset.yaml"), config);
    out.reset();
    err.reset();
    return AdminResetMain.run(
        List.of("--config", file.toString(), "--reset-admin", username),
        environment,
        new PrintStream(out, true, UTF_8),
        new PrintStream(err, true, UTF_8));
  }

  private static void change(TestCluster cluster, IdentityChange.Builder change) {
    new ClusterOperator(cluster)
        .change(CatalogChange.newBuilder().setIdentity(change.setTenant("system")));
  }

  private static UserRecord user(TestCluster cluster, String username) {
    return cluster.callMeta(
        Methods.CATALOG_LOOKUP_USER,
        LookupUserRequest.newBuilder().setTenant("system").setUsername(username).build());
  }
}
