package io.quorate.proto.tls;

import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Verifies each certificate against the current CAs. Thread-safe if the supplier is. */
final class LiveTrustManager extends X509ExtendedTrustManager
    implements ResumableX509ExtendedTrustManager {
  private final Supplier<X509ExtendedTrustManager> present;
  private final @Nullable RejectedServers rejections;

  /**
   * @param rejections null where the caller of the handshake reports its failure
   */
  LiveTrustManager(
      Supplier<X509ExtendedTrustManager> present, @Nullable RejectedServers rejections) {
    this.present = present;
    this.rejections = rejections;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    present.get().checkClientTrusted(chain, authType, engine);
  }

  /** A ticket can outlast the certificate that it was issued for. */
  @Override
  public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine)
      throws CertificateException {
    present.get().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
  }

  /** A client resumes only with the server that it has verified. */
  @Override
  public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) {}

  /** Also verifies the hostname, if the engine is configured to. */
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    try {
      present.get().checkServerTrusted(chain, authType, engine);
    } catch (CertificateException e) {
      if (rejections != null) {
        rejections.rejected(engine.getPeerHost(), engine.getPeerPort(), chain[0], e);
      }
      throw e;
    }
    if (rejections != null) {
      rejections.accepted(engine.getPeerHost(), engine.getPeerPort());
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    present.get().checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    present.get().checkServerTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    present.get().checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    present.get().checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return present.get().getAcceptedIssuers();
  }
}
