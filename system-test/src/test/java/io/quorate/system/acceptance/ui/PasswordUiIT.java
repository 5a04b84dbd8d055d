package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Changing one's own password in the web UI, and secrets that are shown once. */
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.UI_ACCESS)
final class PasswordUiIT {
  private static final String OLD = "the old staple";
  private static final String NEW = "a new battery";

  @AutoClose private static Chromium chromium;
  @AutoClose private Screen screen;
  private final DevCluster cluster;

  PasswordUiIT(DevCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
  }

  @AfterEach
  void theConsoleHasNoErrors() {
    assertThat(screen.complaints()).isEmpty();
  }

  @Test
  void anAdministratorsOwnRowChangesThePasswordAndKeepsTheSession() {
    signInAsNewUser("system", "grace", "admin", Screen.WIDE, "/ui/tenants/system");
    screen.button("Password of grace").waitFor();
    assertThat(screen.button("Disable grace").count()).isZero();
    screen.button("Password of grace").click();

    change(OLD, NEW);

    screen.button("Close").click();
    screen.link("Tenants").first().click();
    screen.link("default").waitFor();
    screen.page.locator(".freshness.live").waitFor();
    assertThat(screen.page.locator("dialog").count()).isZero();
    screen.button("Sign out").click();
    screen.heading("Sign in to Quorate").waitFor();
    screen.signIn("system", "grace", NEW).button("Sign out").waitFor();
  }

  @Test
  void aReaderCorrectsMistakesAndChangesThePassword() {
    signInAsNewUser("default", "rita", "reader", Screen.NARROW, "/ui/");
    screen.button("Menu").click();
    screen.button("Change password…").click();

    change(OLD, "a typing error");
    screen.waitForText("The new passwords don't match.");
    change("not the old one", NEW);
    screen.waitForText("The current password is wrong.");
    assertThat(screen.axe()).isEmpty();
    assertThat(screen.shoot("change-password").overflows()).isFalse();
    change(OLD, NEW);

    screen.waitForText("Password changed.");
    screen.open("/ui/").button("Menu").waitFor();
  }

  @Test
  void theEndOfTheSessionDoesNotCoverASecret() {
    signInAsNewUser("system", "sam", "admin", Screen.WIDE, "/ui/tenants/system");
    screen.button("Create an API key…").click();
    screen.page.getByLabel("Key name").fill("shown once");
    screen.page.locator("select[name=username]").selectOption("sam");
    screen.button("Create an API key").click();
    screen.waitForText("Copy this now");

    try (QuorateClient elsewhere = QuorateClient.builder(cluster.url()).build()) {
      var _ = elsewhere.auth().changePassword("system", "sam", OLD, NEW);
    }
    screen.page.waitForCondition(
        () -> (boolean) screen.page.evaluate("document.querySelector('q-app').session.expired"));
    List.of("Escape", "Escape", "Control+k").forEach(screen.page.keyboard()::press);

    screen.page.locator("code.secret").click();
    assertThat(screen.shoot("secret").page.locator("dialog").count()).isOne();
    screen.button("I have saved it").click();
    screen.heading("Your session has ended").waitFor();
  }

  private void signInAsNewUser(String tenant, String name, String role, int width, String path) {
    try (QuorateClient owner = cluster.client(tenant)) {
      var _ = owner.identities().createUser(name, List.of(role), OLD);
    }
    String url = cluster.url().toString().replaceFirst("/$", "");
    screen =
        new Screen(chromium.browser(), url, ColorScheme.LIGHT, width)
            .open(path)
            .signIn(tenant, name, OLD);
  }

  private void change(String current, String repeated) {
    screen.page.getByLabel("Current password").fill(current);
    screen.page.getByLabel("New password").first().fill(NEW);
    screen.page.getByLabel("Repeat the new password").fill(repeated);
    screen.button("Change password").click();
  }
}
