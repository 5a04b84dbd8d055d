package io.quorate.cli.context;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;

/** The URL of a gateway, as people type or copy it. */
public final class GatewayUrl {
  private GatewayUrl() {}

  /** Adds a missing scheme, and strips the web UI's path. */
  static String of(String given) {
    return withScheme(given).replaceFirst("(?<!/)/ui([/?#].*)?$", "");
  }

  /**
   * Adds a missing scheme. It is HTTPS except on loopback, so that a credential crosses a network
   * in clear text only on request.
   */
  public static String withScheme(String given) {
    return given.contains("://") ? given : (isLoopback(given) ? "http://" : "https://") + given;
  }

  /** Whether two URLs differ at most in case, in a default port or in a final slash. */
  static boolean isSame(String one, String other) {
    try {
      return normalized(one).equals(normalized(other));
    } catch (URISyntaxException invalid) {
      return false;
    }
  }

  private static URI normalized(String url) throws URISyntaxException {
    return new URI(
        url.replaceFirst("^(?:(https://[^/]*):443|(http://[^/]*):80)(?=/|$)", "$1$2")
            .replaceFirst("/$", ""));
  }

  /** It resolves no name, because the client's own lookup could get another address. */
  private static boolean isLoopback(String address) {
    try {
      String host = Objects.requireNonNullElse(URI.create("//" + address).getHost(), "");
      return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException noLiteral) {
      return false;
    }
  }
}
