package io.quorate.cli.certs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.proto.tls.ClusterCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertsCommandTest {
  private static final String SERVER = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

  @TempDir Path home;
  private Path directory;

  @BeforeEach
  void makeAnAuthority() {
    directory = home.resolve("certs");
    assertThat(run("ca").code()).isZero();
  }

  private Cli.Result run(String... arguments) {
    String[] all = new String[arguments.length + 3];
    all[0] = "certs";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    all[arguments.length + 1] = "--dir";
    all[arguments.length + 2] = directory.toString();
    return new Cli(home).run(all);
  }

  private X509Certificate certificate(String name) throws IOException {
    return PemFiles.certificates(directory.resolve(name + ".pem")).get(0);
  }

  @Test
  void aNodesCertificateIsForItsHostsAndSaysWhoItIs() throws Exception {
    assertThat(run("issue", "node", "n1", "--host", "n1.example", "--ip", "10.0.0.1").code())
        .isZero();
    X509Certificate n1 = certificate("n1");
    n1.verify(certificate("ca").getPublicKey());
    assertThat(ClusterCertificate.ofSubject(n1.getSubjectX500Principal().getName()))
        .contains(new ClusterCertificate(ClusterCertificate.Kind.NODE, "n1"));
    assertThat(n1.getSubjectAlternativeNames())
        .containsExactly(List.of(2, "n1.example"), List.of(7, "10.0.0.1"));
    assertThat(n1.getExtendedKeyUsage()).containsExactly(SERVER, CLIENT);
    assertThat(n1.getBasicConstraints()).as("it signs no others").isEqualTo(-1);
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(directory.resolve("n1.key"))))
        .isEqualTo("rw-------");
  }

  @Test
  void aClientsCertificateCantPassForAServers() throws Exception {
    assertThat(run("issue", "client", "reports").code()).isZero();
    X509Certificate client = certificate("reports");
    assertThat(client.getExtendedKeyUsage()).containsExactly(CLIENT);
    assertThat(client.getSubjectAlternativeNames()).isNull();
    assertThat(ClusterCertificate.ofSubject(client.getSubjectX500Principal().getName())).isEmpty();
    assertThat(run("issue", "client", "other", "--host", "n1.example").code())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void nothingIsOverwrittenUnasked() throws Exception {
    assertThat(run("ca").code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(run("issue", "node", "n1").code()).isZero();
    X509Certificate first = certificate("n1");
    assertThat(run("issue", "node", "n1").code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(certificate("n1")).isEqualTo(first);
    assertThat(run("issue", "node", "n1", "--force").code()).isZero();
    assertThat(certificate("n1")).isNotEqualTo(first);
    assertThat(run("issue", "node", "ca", "--force").code()).isEqualTo(ExitCode.USAGE);
    assertThat(run("issue", "node", "../n1").code()).isEqualTo(ExitCode.USAGE);
  }

  /** A certificate's file can't be replaced, as on a full disk. */
  @Test
  void aKeyIsNotReplacedWithoutItsCertificate() throws Exception {
    assertThat(run("issue", "node", "n1").code()).isZero();
    String key = Files.readString(directory.resolve("n1.key"));
    Files.delete(directory.resolve("n1.pem"));
    Files.createDirectories(directory.resolve("n1.pem/x"));
    Cli.Result failed = run("issue", "node", "n1", "--force");
    assertThat(failed.code()).isEqualTo(ExitCode.ERROR);
    assertThat(failed.err()).contains("n1.pem").doesNotContain("bug");
    assertThat(directory.resolve("n1.key")).hasContent(key);
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder(".gitignore", "ca.key", "ca.pem", "n1.key", "n1.pem");
    }
  }

  @Test
  void aNewAuthoritySignsWhileTheOldOneIsTrusted() throws Exception {
    X509Certificate old = certificate("ca");
    assertThat(run("ca", "--rotate").code()).isZero();
    List<X509Certificate> both = PemFiles.certificates(directory.resolve("ca.pem"));
    assertThat(both).hasSize(2).endsWith(old);
    assertThat(run("issue", "gateway", "edge").code()).isZero();
    certificate("edge").verify(both.get(0).getPublicKey());
    assertThat(run("ca", "--retire").code()).isZero();
    assertThat(PemFiles.certificates(directory.resolve("ca.pem"))).containsExactly(both.get(0));
    assertThat(run("show").out()).contains("OU=quorate,OU=gateway,CN=edge");
  }
}
