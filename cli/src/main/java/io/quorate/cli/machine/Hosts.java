package io.quorate.cli.machine;

import io.netty.util.NetUtil;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** What this machine's network says about a DNS name or an IP address. Nothing is sent to it. */
final class Hosts {
  private Hosts() {}

  static String of(String address) {
    return HostPort.parse(address).host();
  }

  static boolean isLiteral(String host) {
    return literal(host).isPresent();
  }

  static boolean isLoopback(String host) {
    return host.equals("localhost")
        || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** An IPv6 address has several spellings, and a name has no case. */
  static boolean areSame(String one, String other) {
    return isLiteral(one) ? literal(one).equals(literal(other)) : one.equalsIgnoreCase(other);
  }

  static boolean contains(List<String> hosts, String host) {
    return hosts.stream().anyMatch(one -> areSame(one, host));
  }

  /** Whether a server can listen there. That is not so for a translated address. */
  static boolean isOwn(String host) {
    return resolve(host).stream().anyMatch(Hosts::canBind);
  }

  /** Whether it is an IP address that this machine does not have. A name may resolve again. */
  static boolean isLost(String host) {
    return isLiteral(host) && !isOwn(host);
  }

  /** Whether it is another machine in one of this machine's subnets. */
  static boolean isNeighbour(String host) throws IOException {
    List<InetAddress> addresses = resolve(host);
    return addresses.stream().noneMatch(Hosts::canBind)
        && NetworkInterface.networkInterfaces()
            .flatMap(link -> link.getInterfaceAddresses().stream())
            .anyMatch(own ->
                addresses.stream()
                    .anyMatch(other ->
                        sharePrefix(own.getAddress(), other, own.getNetworkPrefixLength())));
  }

  /** Where a server listens that others reach at this host. */
  static String bound(String host) {
    // A name may resolve to loopback here, and a translated address is on no interface.
    return literal(host).filter(Hosts::isOnInterface).isPresent() ? host : "0.0.0.0";
  }

  /** A successful bind does not show that, because {@code ip_nonlocal_bind} allows any address. */
  private static boolean isOnInterface(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean sharePrefix(InetAddress one, InetAddress other, int bits) {
    byte[] first = one.getAddress();
    byte[] second = other.getAddress();
    int at = Arrays.mismatch(first, second);
    return first.length == second.length
        && (at < 0
            || at * 8 + Integer.numberOfLeadingZeros((first[at] ^ second[at]) << 24) >= bits);
  }

  private static Optional<InetAddress> literal(String host) {
    return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(host));
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException unresolved) {
      return List.of();
    }
  }

  private static boolean canBind(InetAddress address) {
    try {
      new DatagramSocket(0, address).close();
      return true;
    } catch (SocketException notAssigned) {
      return false;
    }
  }
}
