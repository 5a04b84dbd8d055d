package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.config.ConfigException;
import io.quorate.storage.platform.identity.IdentityException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** systemd restarts a node unless it exits with 2. */
final class StorageNodeMainTest {
  @Test
  void aTransientFailureExitsWith1() {
    ConfigException outage = ConfigException.unavailable("the key service is down", null);
    assertThat(StorageNodeMain.exitCode(new ConfigException("node.yaml", outage))).isEqualTo(1);
    assertThat(StorageNodeMain.exitCode(new IdentityException("disk", new IOException("full"))))
        .isEqualTo(1);
  }

  @Test
  void aMistakeExitsWith2() {
    assertThat(StorageNodeMain.exitCode(new ConfigException("unknown key"))).isEqualTo(2);
    assertThat(StorageNodeMain.exitCode(new IdentityException("of another node"))).isEqualTo(2);
  }
}
