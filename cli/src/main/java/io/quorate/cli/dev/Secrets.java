package io.quorate.cli.dev;

import io.quorate.cli.PrivateFiles;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.Passwords;
import io.quorate.model.secret.RandomBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** Generates a dev cluster's shared secret, master key, admin password and certificates. */
record Secrets(DevLayout layout) {
  private static final int PASSWORD_LENGTH = 24;

  private static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(3_650);

  /** Writes the missing secrets and returns the password. */
  String create() throws IOException {
    if (!Files.exists(layout.secretFile())) {
      renewClusterSecret();
    }
    if (!Files.exists(layout.masterKeyFile())) {
      PrivateFiles.write(layout.masterKeyFile(), MasterKeys.newKey() + "\n");
    }
    if (!Files.exists(layout.passwordFile())) {
      // No trailing newline, so that programs can use the whole file as the password.
      PrivateFiles.write(layout.passwordFile(), Passwords.generate(PASSWORD_LENGTH));
    }
    return PrivateFiles.readSecret(layout.passwordFile());
  }

  /** Generates the secret that authenticates processes to each other. All must be stopped. */
  void renewClusterSecret() throws IOException {
    PrivateFiles.write(layout.secretFile(), RandomBytes.hex(32));
  }

  /** Issues loopback-only certificates for the services, creating the CA if needed. */
  static void certify(CertificateAuthority authority, List<String> services) throws IOException {
    if (!authority.exists()) {
      authority.create();
    }
    for (String service : services) {
      var _ =
          authority.issue(
              service.equals(Topology.GATEWAY) ? CertificateKind.GATEWAY : CertificateKind.NODE,
              service,
              List.of("localhost"),
              List.of("127.0.0.1", "::1"),
              CERTIFICATE_LIFETIME);
    }
  }
}
