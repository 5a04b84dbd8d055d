package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.etcd.EtcdCluster;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the UI shows owners and administrators about a gateway's etcd port. */
@SlowTest
@Tag(Suite.ETCD)
final class EtcdUiIT {
  @Test
  void theOwnerSeesTheFlagsOfEtcdctlAndProvesAnAuthority(@TempDir Path files) throws Exception {
    try (Chromium chromium = Chromium.start();
        EtcdCluster etcd =
            EtcdCluster.start(
                "etcd-ui", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
        Screen screen =
            new Screen(
                chromium.browser(),
                etcd.cluster().url().toString().replaceFirst("/$", ""),
                ColorScheme.LIGHT,
                Screen.WIDE)) {
      screen.open("/ui/").signIn("etcd", "admin", etcd.cluster().password());
      screen.link("Users and API keys").click();

      screen.waitForText("etcdctl --endpoints=" + etcd.url() + " --user=etcd/USER");

      assertThat(screen.shoot("etcd-flags").axe()).isEmpty();

      trustANewAuthority(screen, files.resolve("first"));
      screen.waitForText("CN=Quorate authority");

      // The page still shows the authority that staff remove now, and must not bring it back.
      AdminApi staff = etcd.cluster().admin();
      assertThat(staff.send("PUT", "/admin/v1/etcd/client-cas?tenant=etcd", "{}").status())
          .isEqualTo(200);
      trustANewAuthority(screen, files.resolve("second"));
      assertThat(staff.get("/admin/v1/etcd?tenant=etcd").required("client_cas")).hasSize(1);
      assertThat(screen.complaints()).isEmpty();
    }
  }

  @Test
  void anAdministratorSharesAnAuthorityAndBindsAName(@TempDir Path files) throws Exception {
    CertificateAuthority authority = new CertificateAuthority(files);
    authority.create();
    try (Chromium chromium = Chromium.start();
        EtcdCluster etcd =
            EtcdCluster.start(
                "shared-ca-ui", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
        Screen screen =
            new Screen(
                chromium.browser(),
                etcd.cluster().url().toString().replaceFirst("/$", ""),
                ColorScheme.LIGHT,
                Screen.WIDE)) {
      screen.open("/ui/tenants/system").signIn("system", "admin", etcd.cluster().password());
      screen.button("Add a shared CA…").click();
      Locator dialog = screen.page.locator("dialog[open]");
      dialog.locator("[name=name]").fill("kamaji");
      dialog.getByLabel("CA certificates").fill(Files.readString(authority.certificateFile()));
      screen.button("Add a shared CA").click();
      screen.button("Bind a name of kamaji").click();
      dialog.locator("[name=name]").fill("plane-1");
      dialog.locator("[name=tenant]").fill("etcd");
      assertThat(screen.shoot("shared-ca-bind").axe()).isEmpty();
      screen.button("Bind a common name").click();
      screen.waitForText("Bound names");

      assertThat(screen.shoot("shared-cas").axe()).isEmpty();
      AdminApi staff = etcd.cluster().admin();
      assertThat(staff.get("/admin/v1/etcd?tenant=etcd").required("bindings")).hasSize(1);

      screen.button("Unbind plane-1").click();
      dialog.locator("button").getByText("Unbind plane-1").click();
      screen.waitForText("plane-1 unbound.");
      assertThat(staff.get("/admin/v1/etcd?tenant=etcd").required("bindings")).isEmpty();
      assertThat(screen.complaints()).isEmpty();
    }
  }

  private static void trustANewAuthority(Screen screen, Path directory) throws Exception {
    CertificateAuthority authority = new CertificateAuthority(Files.createDirectory(directory));
    authority.create();
    screen.button("Add a client CA…").click();
    String name =
        screen.page.getByText("Proof of ownership").innerText().strip().replaceFirst(".* ", "");
    Path proof =
        authority.issue(CertificateKind.CLIENT, name, List.of(), List.of(), Duration.ofHours(1));
    screen.page.getByLabel("CA certificate").fill(Files.readString(authority.certificateFile()));
    screen.page.getByLabel("Proof of ownership").fill(Files.readString(proof));
    assertThat(screen.shoot("etcd-proof").axe()).isEmpty();
    screen.button("Add a client CA").click();
    screen.waitForText("Client CA added.");
  }
}
