package io.quorate.proto.tls;

import io.quorate.proto.file.LiveFile;
import io.quorate.proto.file.TextFile;
import io.vertx.core.buffer.Buffer;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusted CAs from a PEM file, for clients without a certificate of their own. */
public final class CaFile {
  private CaFile() {}

  /**
   * Creates a client context that trusts only these CAs. Each handshake uses the file's current
   * content, so a running client survives a CA rotation.
   *
   * @param file PEM, one certificate or more
   * @throws TlsFileException if the file is unreadable or invalid
   */
  public static SSLContext sslContext(Path file) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {trustManager(file)}, null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK has TLS", impossible);
    }
  }

  /** Creates the trust manager of {@link #sslContext}. */
  public static TrustManager trustManager(Path file) {
    try {
      Supplier<X509ExtendedTrustManager> authorities =
          LiveFile.open(
              file, pem -> Credentials.trust(file.toString(), Buffer.buffer(TextFile.toUtf8(pem))));
      return new LiveTrustManager(authorities, null);
    } catch (UncheckedIOException e) {
      throw new TlsFileException(file + " can't be read", e);
    }
  }
}
