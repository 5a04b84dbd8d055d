package io.quorate.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code apply} sends for an issuer. */
final class ApplyCommandTest {
  private static final String UPDATE = "PATCH /admin/v1/issuers/corp";
  private static final String ISSUER =
      """
      {"name":"corp","url":"https://a","audience":"q","username_claim":"sub","etag":"\\"1\\"",
       "grants":[{"claim":"groups","value":"others","tenant":"search","roles":["owner"]}]}
      """;
  private static final String FILE =
      """
      issuers: {name: corp, url: "https://a", audience: q,
        grants: {claim: groups, value: ours, tenant: shop, roles: writer}}
      """;

  @TempDir Path home;
  private FakeGateway gateway;

  @BeforeEach
  void start() throws IOException {
    gateway =
        new FakeGateway()
            .staff("GET /admin/v1/issuers", "{\"items\":[" + ISSUER + "]}")
            .staff(UPDATE + "?dry_run=true", ISSUER)
            .staff(UPDATE, ISSUER);
    giveShopTheId(7);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  private void giveShopTheId(int id) {
    gateway.staff("GET /admin/v1/tenants/shop", "{\"name\":\"shop\",\"tenant_id\":" + id + "}");
  }

  private Cli.Result apply() {
    return Cli.staff(home, gateway).runWith(FILE.getBytes(UTF_8), "apply", "-f", "-", "--yes");
  }

  @Test
  void onlyTheDifferenceIsSent() {
    assertThat(apply().code()).isZero();

    assertThat(gateway.requests()).last().isEqualTo(UPDATE);
    assertThat(gateway.lastBody()).contains("ours").doesNotContain("others", "https");
  }

  @Test
  void aGrantDoesNotReachATenantThatGotTheNameAfterThePlan() {
    gateway.beforeRequest(request -> {
      if (request.endsWith("dry_run=true")) {
        giveShopTheId(8);
      }
    });

    Cli.Result result = apply();

    assertThat(result.code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(result.err()).contains("tenant shop was purged and created again");
    assertThat(gateway.requests()).doesNotContain(UPDATE);
  }

  @Test
  void anOmittedNameClaimStaysAsItIs() {
    gateway.staff("GET /admin/v1/issuers", "{\"items\":[" + ISSUER.replace("sub", "email") + "]}");

    assertThat(apply().code()).isZero();

    assertThat(gateway.lastBody()).contains("ours").doesNotContain("sub");
  }
}
