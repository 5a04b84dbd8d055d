package io.quorate.cli.dev;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.cli.certs.CertificateKind;
import io.quorate.proto.secret.MasterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Generates a dev cluster's shared secret, master key, admin password and certificates. */
final class Secrets {
  private static final String PASSWORD_ALPHABET =
      "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz23456789";
  private static final int PASSWORD_LENGTH = 24;

  /** OWASP's recommendation for Argon2id: 19 MiB, two passes, one lane. */
  private static final Argon2Function ARGON2ID =
      Argon2Function.getInstance(19_456, 2, 1, 32, Argon2.ID);

  private static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(3_650);

  private final SecureRandom random = new SecureRandom();
  private final DevLayout layout;

  Secrets(DevLayout layout) {
    this.layout = layout;
  }

  /** Writes the missing secrets and returns the password's hash, in PHC format. */
  String create() throws IOException {
    if (!Files.exists(layout.secretFile())) {
      renewClusterSecret();
    }
    if (!Files.exists(layout.masterKeyFile())) {
      PrivateFiles.write(layout.masterKeyFile(), MasterKeys.newKey() + "\n");
    }
    if (!Files.exists(layout.passwordFile())) {
      // No trailing newline, so that programs can use the whole file as the password.
      PrivateFiles.write(layout.passwordFile(), newPassword());
    }
    return hash(PrivateFiles.readSecret(layout.passwordFile()));
  }

  /** Returns the Argon2id hash of a password, in PHC format. */
  static String hash(String password) {
    return Password.hash(password).addRandomSalt(16).with(ARGON2ID).getResult();
  }

  /** Generates the secret that authenticates processes to each other. All must be stopped. */
  void renewClusterSecret() throws IOException {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    PrivateFiles.write(layout.secretFile(), HexFormat.of().formatHex(secret));
  }

  /** Issues loopback-only certificates for the services, creating the CA if needed. */
  static void certify(CertificateAuthority authority, List<String> services) throws IOException {
    if (!authority.exists()) {
      authority.create();
    }
    for (String service : services) {
      Path unused =
          authority.issue(
              service.equals(Topology.GATEWAY) ? CertificateKind.GATEWAY : CertificateKind.NODE,
              service,
              List.of("localhost"),
              List.of("127.0.0.1", "::1"),
              CERTIFICATE_LIFETIME);
    }
  }

  private String newPassword() {
    return random
        .ints(PASSWORD_LENGTH, 0, PASSWORD_ALPHABET.length())
        .mapToObj(i -> PASSWORD_ALPHABET.substring(i, i + 1))
        .collect(Collectors.joining());
  }
}
