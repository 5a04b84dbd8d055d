package io.quorate.cli.certs;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.Signer;
import io.quorate.proto.tls.ClientCa;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.operator.OperatorCreationException;

/** Creates the certificates that prove the key of a client CA, which never leaves this machine. */
public final class KeyProofs {
  private static final Duration LIFETIME = Duration.ofHours(1);

  private KeyProofs() {}

  /**
   * Returns a proof in PEM form; empty if the key is not the authority's.
   *
   * @param name the common name that the gateway has reported
   */
  public static Optional<String> create(ClientCa authority, Path keyFile, String name)
      throws IOException {
    X509Certificate issuer = authority.certificate();
    try {
      X509Certificate proof =
          Signer.named(new Signer.Signed(issuer, PemFiles.privateKey(keyFile)), name, LIFETIME);
      proof.verify(issuer.getPublicKey());
      return Optional.of(Pem.of(List.of(proof)));
    } catch (SignatureException | InvalidKeyException otherKey) {
      return Optional.empty();
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new CliException(
          ExitCode.ERROR, "can't sign with the key in " + keyFile + "; give --proof instead", e);
    }
  }

  /** Reads proofs that an authority has issued elsewhere, without any private key in their file. */
  public static String read(Path file) throws IOException {
    return Pem.of(PemFiles.certificates(file));
  }
}
