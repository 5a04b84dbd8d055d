package io.quorate.proto.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses between BoringSSL and the JDK's TLS for each peer.
 *
 * <p>BoringSSL's handshakes are much cheaper, above all in a JVM that has just started. But it
 * can't verify the signatures of Ed25519 and P-521 keys, and a peer shows its key only after the
 * choice. So the JDK is used for an address whose last attempt may have failed because of such a
 * key, and for as long as it then shows one. Thread-safe.
 */
public final class TlsProviderChoice {
  private static final Logger log = LoggerFactory.getLogger(TlsProviderChoice.class);
  private static final AttributeKey<Runnable> FALL_BACK = AttributeKey.valueOf("quorate.tls");
  private static final int MAX_PEERS = 4_096;
  private static final long SUSPECTED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long CONFIRMED_NANOS = TimeUnit.DAYS.toNanos(1);

  /** The errors of a peer that has no certificate for the algorithms that were offered. */
  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "HANDSHAKE_FAILURE|ALERT_INTERNAL_ERROR|PEER_DID_NOT_RETURN_A_CERTIFICATE|SIGNATURE_(ALGORITHMS|TYPE)|"
              + "WRONG_CURVE|[Aa]lgorithm constraints");

  /** Until when each address needs the JDK. The least recently used is first. Guarded by this. */
  private final Map<String, Long> jdkUntilNanos = new LinkedHashMap<>(16, 0.75f, true);

  TlsProviderChoice() {}

  /** Loads BoringSSL, and logs why if that fails. */
  static boolean loadBoringSsl() {
    if (!OpenSsl.isAvailable()) {
      log.warn(
          "BoringSSL is not available, so TLS costs more CPU time error={}",
          String.valueOf(OpenSsl.unavailabilityCause()));
    }
    return OpenSsl.isAvailable();
  }

  /** Whether BoringSSL can sign with a certificate's key, and verify its signatures. */
  public static boolean suitsBoringSsl(Certificate certificate) {
    PublicKey key = certificate.getPublicKey();
    if (key instanceof ECPublicKey curve) {
      int bits = curve.getParams().getCurve().getField().getFieldSize();
      return bits == 256 || bits == 384;
    }
    return key.getAlgorithm().equals("RSA");
  }

  /**
   * Reports that a client has needed a certificate on a connection where that was optional. Returns
   * whether it may have left one out because of BoringSSL. Its next connection then uses the JDK.
   */
  public static boolean missedCertificate(Channel channel) {
    Runnable fallBack = channel.hasAttr(FALL_BACK) ? channel.attr(FALL_BACK).getAndSet(null) : null;
    if (fallBack != null) {
      fallBack.run();
    }
    return fallBack != null;
  }

  synchronized boolean needsJdk(String host) {
    Long untilNanos = jdkUntilNanos.get(host);
    return untilNanos != null && System.nanoTime() - untilNanos < 0;
  }

  /** Learns from the outcome of a handshake. */
  void observe(SslHandler handshake, String host, boolean isBoringSsl) {
    var unused =
        handshake
            .handshakeFuture()
            .addListener(
                ended -> {
                  if (ended.isSuccess()) {
                    succeeded(handshake, host, isBoringSsl);
                  } else if (isBoringSsl && isUnsupported(ended.cause())) {
                    useJdk(host, SUSPECTED_NANOS);
                  }
                });
  }

  private void succeeded(SslHandler handshake, String host, boolean isBoringSsl) {
    Certificate shown = peerCertificate(handshake);
    if (shown == null && isBoringSsl) {
      Channel channel = handshake.handshakeFuture().getNow();
      channel.attr(FALL_BACK).set(() -> useJdk(host, SUSPECTED_NANOS));
    } else if (shown != null && !isBoringSsl && !suitsBoringSsl(shown)) {
      useJdk(host, CONFIRMED_NANOS);
    }
  }

  private static @Nullable Certificate peerCertificate(SslHandler handshake) {
    try {
      return handshake.engine().getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException none) {
      return null;
    }
  }

  private static boolean isUnsupported(@Nullable Throwable failure) {
    return failure != null
        && (UNSUPPORTED.matcher(String.valueOf(failure.getMessage())).find()
            || isUnsupported(failure.getCause()));
  }

  private synchronized void useJdk(String host, long forNanos) {
    jdkUntilNanos.put(host, System.nanoTime() + forNanos);
    if (jdkUntilNanos.size() > MAX_PEERS) {
      jdkUntilNanos.remove(jdkUntilNanos.keySet().iterator().next());
    }
  }
}
