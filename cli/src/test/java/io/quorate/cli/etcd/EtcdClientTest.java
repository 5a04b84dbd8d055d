package io.quorate.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code quorate etcd client} for a user who exists, and is an owner. */
final class EtcdClientTest {
  private static final String NEW_KEY = "POST /admin/v1/api-keys";

  @TempDir Path home;
  @AutoClose private FakeGateway gateway;

  @BeforeEach
  void start() throws IOException {
    gateway =
        new FakeGateway()
            .staff(
                "GET /admin/v1/etcd",
                """
                {"tenant":"default","shards":1,"port":2379,"advertise_urls":[],"client_cas":[]}
                """)
            .staff("GET /admin/v1/users/dns", "{\"username\":\"dns\",\"roles\":[\"owner\"]}")
            .staff(NEW_KEY, "{\"api_key\":\"secret\",\"roles\":[]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"reader", "writer"})
  void otherRolesGetNoCredential(String role) {
    Cli.Result result = Cli.signedIn(home, gateway).run("etcd", "client", "dns", "--role", role);

    assertThat(result.code()).as(result.err()).isEqualTo(ExitCode.CONFLICT);
    assertThat(result.err()).contains("exists with other roles (owner)");
    assertThat(gateway.requests()).doesNotContain(NEW_KEY);
  }

  @Test
  void aRenewalNeedsNoRoles() {
    Cli.Result result = Cli.signedIn(home, gateway).run("etcd", "client", "dns");

    assertThat(result.out()).as(result.err()).contains("default/dns:secret");
  }

  @Test
  void gitIgnoresOnlyADirectoryThatTheCommandCreates() throws IOException {
    String access =
        """
        {"tenant":"default","shards":1,"port":2379,"tls":true,"advertise_urls":[],"client_cas":[]}
        """;
    gateway.staff("GET /admin/v1/etcd", access).staff("PUT /admin/v1/etcd/client-cas", access);
    Path created = home.resolve("new");

    for (Path directory : List.of(created, home)) {
      Cli.Result result =
          Cli.signedIn(home, gateway).run("etcd", "client", "dns", "--dir", directory.toString());
      assertThat(directory.resolve("ca.key")).as(result.err()).exists();
    }

    assertThat(created.resolve(".gitignore")).hasContent("*");
    assertThat(home.resolve(".gitignore")).doesNotExist();
  }
}
