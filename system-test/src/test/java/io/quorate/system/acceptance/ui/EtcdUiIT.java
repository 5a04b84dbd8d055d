package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.etcd.EtcdCluster;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the UI tells a tenant's owner about a gateway's etcd port. */
@SlowTest(seconds = 25)
final class EtcdUiIT {
  @Test
  void theOwnerSeesTheFlagsOfEtcdctl() throws Exception {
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
      assertThat(screen.complaints()).isEmpty();
    }
  }
}
