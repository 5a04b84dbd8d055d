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
  private static final AttributeKey<Runnable> CONFIRM = AttributeKey.valueOf("quorate.tls.key");
  private static final int MAX_PEERS = 4_096;

  /** Anybody can cause a suspicion, so it must cost the other clients of an address little. */
  private static final int SUSPECTED_HANDSHAKES = 4;

  private static final long CONFIRMED_NANOS = TimeUnit.DAYS.toNanos(1);

  /** A burst is so many handshakes with a supported certificate, with no longer pause. */
  private static final int BURST_HANDSHAKES = 32;

  private static final long BURST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The errors of a peer that has no certificate for the algorithms that were offered. */
  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "HANDSHAKE_FAILURE|ALERT_INTERNAL_ERROR|PEER_DID_NOT_RETURN_A_CERTIFICATE|SIGNATURE_(ALGORITHMS|TYPE)|"
              + "WRONG_CURVE|[Aa]lgorithm constraints");

  /** An address gets the JDK for so many handshakes, and until that time. */
  private static final class Peer {
    int handshakes;
    long untilNanos = System.nanoTime();
  }

  /** The least recently used is first. Guarded by this. */
  private final Map<String, Peer> peers = new LinkedHashMap<>(16, 0.75f, true);

  // Guarded by this.
  private int burstHandshakes;
  private long lastCertificateNanos = System.nanoTime();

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
    runOnce(channel, FALL_BACK);
    return channel.hasAttr(FALL_BACK);
  }

  /** Reports that an optional certificate, which the handshake has not verified, is valid. */
  public static void verifiedCertificate(Channel channel) {
    runOnce(channel, CONFIRM);
  }

  private static void runOnce(Channel channel, AttributeKey<Runnable> key) {
    Runnable task = channel.hasAttr(key) ? channel.attr(key).getAndSet(null) : null;
    if (task != null) {
      task.run();
    }
  }

  /** Whether many peers are connecting with certificates that BoringSSL supports. */
  synchronized boolean isInBurst() {
    return burstHandshakes == BURST_HANDSHAKES
        && System.nanoTime() - lastCertificateNanos < BURST_PAUSE_NANOS;
  }

  private synchronized void countCertificate() {
    long nowNanos = System.nanoTime();
    int earlier = nowNanos - lastCertificateNanos < BURST_PAUSE_NANOS ? burstHandshakes : 0;
    burstHandshakes = Math.min(earlier + 1, BURST_HANDSHAKES);
    lastCertificateNanos = nowNanos;
  }

  /** Decides for one handshake. */
  synchronized boolean needsJdk(String host) {
    Peer peer = peers.get(host);
    if (peer != null && peer.handshakes > 0) {
      peer.handshakes--;
      return true;
    }
    return peer != null && System.nanoTime() - peer.untilNanos < 0;
  }

  /** Learns from the outcome of a handshake. */
  void observe(SslHandler handshake, String host, boolean isBoringSsl) {
    var _ =
        handshake
            .handshakeFuture()
            .addListener(ended -> {
              if (ended.isSuccess()) {
                succeeded(handshake, host, isBoringSsl);
              } else if (isBoringSsl && isUnsupported(ended.cause())) {
                suspect(host);
              }
            });
  }

  private void succeeded(SslHandler handshake, String host, boolean isBoringSsl) {
    Certificate shown = peerCertificate(handshake);
    Channel channel = handshake.handshakeFuture().getNow();
    if (shown == null && isBoringSsl) {
      channel.attr(FALL_BACK).set(() -> suspect(host));
    } else if (shown != null && (isBoringSsl || suitsBoringSsl(shown))) {
      countCertificate();
    } else if (shown != null) {
      if (handshake.engine().getWantClientAuth()) {
        channel.attr(CONFIRM).set(() -> confirm(host));
      } else {
        confirm(host);
      }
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

  private synchronized void suspect(String host) {
    peer(host).handshakes = SUSPECTED_HANDSHAKES;
  }

  private synchronized void confirm(String host) {
    Peer peer = peer(host);
    long nowNanos = System.nanoTime();
    if (nowNanos - peer.untilNanos >= 0) {
      log.warn(
          "using the JDK's slower TLS for an address whose certificate has no RSA, P-256 or P-384 key address={}",
          host);
    }
    peer.untilNanos = nowNanos + CONFIRMED_NANOS;
  }

  private Peer peer(String host) {
    Peer peer = peers.computeIfAbsent(host, first -> new Peer());
    if (peers.size() > MAX_PEERS) {
      peers.remove(peers.keySet().iterator().next());
    }
    return peer;
  }
}
