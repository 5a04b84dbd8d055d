package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.gateway.issuer.TestIssuer;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Runs docs/operating/ACCESS.md, ROTATION.md and SSO.md on one node, with an OpenID Connect issuer
 * on loopback.
 */
@LongTest
final class AccessGuideIT {
  private static final String RESET = "quorate user password admin --tenant system";

  @AutoClose private final Vertx vertx = Vertx.vertx();

  @Test
  void thePageDoesWhatItSays() throws Exception {
    try (TestIssuer issuer = new TestIssuer(vertx);
        DevCluster cluster = start(issuer);
        Runbook runbook =
            new Runbook(
                cluster,
                "docs/operating/ACCESS.md",
                "docs/operating/ROTATION.md",
                "docs/operating/SSO.md")) {
      runbook.replace("https://login.example.com/realms/corp", issuer::url);
      Files.writeString(runbook.directory().resolve("provider.jwt"), token(issuer));
      assertThat(runbook.run("Sign in with OpenID Connect"))
          .contains("corp:ada of tenant default (writer)");
      assertThat(runbook.run("Single sign-on", "Recipes for providers"))
          .contains("keycloak: ", "entra: ", "okta: ", "google: ");
      runbook.command("quorate issuer delete corp");

      rotateKeys(runbook);
      resetPasswords(runbook);
    }
  }

  private static void rotateKeys(Runbook runbook) throws Exception {
    runbook.instead("^scp ", noOtherMachine -> {});
    runbook.command("quorate certs ca && ln -s data/master.key");
    runbook.run("Renew certificates", "Rotate the certificate authority");
    assertThat(runbook.run("Rotate the signing key")).contains("published");

    String oldFingerprint =
        runbook.command("quorate signing-key list").strip().replaceAll("(?s).* ", "");
    runbook.run("Rotate the master key");
    runbook.await("quorate signing-key list | grep -v -e MASTER -e " + oldFingerprint, "signing");
  }

  /** Uses each way that the page lists to get the role admin. */
  private static void resetPasswords(Runbook runbook) throws Exception {
    runbook.run("Prepare for a lost password");
    runbook.command(RESET);
    assertThat(runbook.attempt("quorate cluster nodes").exitCode())
        .as("the session that has reset its own password")
        .isEqualTo(ExitCode.NOT_ALLOWED);

    assertThat(runbook.run("A password is lost")).contains("admin of tenant system (admin)");

    runbook.command("quorate logout");
    assertThat(runbook.run("If no administrator can sign in"))
        .contains("user.reset_admin", "node/n1");

    runbook.replace("QUORATE_TENANT=default", () -> "QUORATE_TENANT=system");
    runbook.instead("whoami", whoami -> runbook.command(whoami.replace("quorate whoami", RESET)));
    runbook.instead("--add-grant", afterTheResetHasEndedTheSession -> {});
    runbook.run("Sign in with OpenID Connect");
  }

  private static DevCluster start(TestIssuer issuer) throws Exception {
    Map<String, String> settings =
        Map.of(
            "QUORATE_AUTH_ISSUER_HOSTS", issuer.host(),
            "QUORATE_AUTH_ISSUER_PRIVATE_ADDRESSES", "true",
            "QUORATE_AUTH_ISSUER_CA", TestIssuer.file("issuer.pem").toString());
    return DevCluster.start(
        "access-guide", new DevCluster.Options(1, 1, settings, false).forBusyMachine());
  }

  private static String token(TestIssuer issuer) {
    long now = Instant.now().getEpochSecond();
    return issuer.token(
        new JsonObject()
            .put("iss", issuer.url())
            .put("aud", "quorate")
            .put("sub", "ada")
            .put("groups", List.of("data-team", "quorate-admins"))
            .put("iat", now)
            .put("exp", now + 3_600));
  }
}
