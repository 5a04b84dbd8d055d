package io.quorate.gateway.http;

import io.netty.util.NetUtil;
import io.quorate.proto.vertx.ForwardingRequest;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The proxies whose {@code X-Forwarded-For} counts. Each proxy appends the address of its peer, so
 * the client is the rightmost address that is not trusted; anything to its left may be forged. No
 * name is ever resolved. Immutable.
 */
public final class TrustedProxies {
  public static final TrustedProxies NONE = new TrustedProxies(List.of());

  private static final String HEADER = "x-forwarded-for";
  private static final Pattern CIDR = Pattern.compile("([^/]+)(?:/([0-9]{1,3}))?");

  /** Some load balancers add the client's port. */
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):[0-9]+");

  private final List<Network> networks;

  private record Network(InetAddress base, int hostBits) {
    boolean contains(InetAddress address) {
      return address.getAddress().length == base.getAddress().length
          && prefix(address).equals(prefix(base));
    }

    private BigInteger prefix(InetAddress address) {
      return new BigInteger(1, address.getAddress()).shiftRight(hostBits);
    }
  }

  private TrustedProxies(List<Network> networks) {
    this.networks = networks;
  }

  /**
   * Parses CIDR blocks and single addresses.
   *
   * @throws IllegalArgumentException if one is neither
   */
  public static TrustedProxies of(List<String> blocks) {
    return new TrustedProxies(blocks.stream().map(TrustedProxies::network).toList());
  }

  private static Network network(String text) {
    Matcher parts = CIDR.matcher(text.strip());
    InetAddress base =
        parts.matches() ? NetUtil.createInetAddressFromIpAddressString(parts.group(1)) : null;
    if (base != null) {
      int bits = base.getAddress().length * Byte.SIZE;
      int prefixBits = parts.group(2) == null ? bits : Integer.parseInt(parts.group(2));
      if (prefixBits <= bits) {
        return new Network(base, bits - prefixBits);
      }
    }
    throw new IllegalArgumentException(
        "\"" + text + "\" is neither an IP address nor a CIDR block such as 10.0.0.0/24");
  }

  /**
   * Returns the request with its client's address as {@code remoteAddress()}, which is computed
   * only on demand.
   */
  public HttpServerRequest resolve(HttpServerRequest request) {
    if (networks.isEmpty() || !request.headers().contains(HEADER)) {
      return request;
    }
    return new ForwardingRequest(request) {
      @Override
      public @Nullable SocketAddress remoteAddress() {
        SocketAddress peer = request.remoteAddress();
        return peer == null
            ? null
            : SocketAddress.inetSocketAddress(
                0, client(peer.hostAddress(), request.headers().getAll(HEADER)));
      }
    };
  }

  /** If a proxy reports something other than an address, that proxy counts as the client. */
  String client(String peer, List<String> headers) {
    String[] hops = String.join(",", headers).split(",", -1);
    String client = peer;
    for (int i = hops.length - 1; i >= 0 && isTrusted(client); i--) {
      InetAddress reported = address(hops[i].strip());
      if (reported == null) {
        break;
      }
      client = reported.getHostAddress();
    }
    return client;
  }

  private boolean isTrusted(String text) {
    InetAddress address = address(text);
    return address != null && networks.stream().anyMatch(network -> network.contains(address));
  }

  private static @Nullable InetAddress address(String text) {
    Matcher withPort = WITH_PORT.matcher(text);
    String host = withPort.matches() ? withPort.group(1) : text;
    // The zone of an IPv6 address has a meaning only on the machine that wrote it.
    return NetUtil.createInetAddressFromIpAddressString(host.replaceFirst("%[^\\]]*", ""));
  }
}
