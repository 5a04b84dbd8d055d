package io.quorate.cli.etcd;

import io.quorate.cli.UsageChecks;
import io.quorate.cli.certs.KeyProofs;
import io.quorate.client.admin.EtcdRequests.EtcdAccess;
import io.quorate.proto.tls.ClientCa;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which an owner proves the keys of the authorities that it registers. */
final class ProofOptions {
  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "Private key of a new authority; it signs a proof, and is not sent (default: the .key file beside the certificate).")
  List<Path> keys = List.of();

  @Option(
      names = "--proof",
      paramLabel = "FILE",
      description =
          "Instead of --key: a certificate from the authority, with the common name that `quorate etcd show` prints.")
  List<Path> proofs = List.of();

  /**
   * Returns the proofs in PEM form; null if there are none.
   *
   * @param files the files of the authorities, beside which their keys may be
   */
  @Nullable String pem(EtcdAccess access, List<ClientCa> authorities, List<Path> files)
      throws IOException {
    String name = access.proofName();
    if (name == null) {
      return null;
    }
    StringBuilder pem = new StringBuilder();
    for (Path proof : proofs) {
      pem.append(KeyProofs.read(proof));
    }
    for (Path key : keys.isEmpty() && proofs.isEmpty() ? keysBeside(files) : keys) {
      int before = pem.length();
      for (ClientCa authority : authorities) {
        KeyProofs.create(authority, key, name).ifPresent(pem::append);
      }
      UsageChecks.check(
          keys.isEmpty() || pem.length() > before,
          key + " is not the key of any of these authorities");
    }
    return pem.isEmpty() ? null : pem.toString();
  }

  private static List<Path> keysBeside(List<Path> files) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path file : files) {
      Path key = Path.of(file.toString().replaceFirst("\\.[^./]*$", "") + ".key");
      if (Files.isReadable(key)) {
        // Staff need no proof, so a key that can't be used must not fail the command.
        String text = Files.readString(key, StandardCharsets.ISO_8859_1);
        if (text.contains("PRIVATE KEY-----") && !text.contains("ENCRYPTED")) {
          found.add(key);
        }
      }
    }
    return found;
  }
}
