package io.quorate.gateway.issuer;

import java.net.Inet4Address;
import java.net.InetAddress;

/** Distinguishes public Internet addresses from those that may reach internal networks. Pure. */
final class PublicAddress {
  private PublicAddress() {}

  static boolean is(InetAddress address) {
    if (address.isAnyLocalAddress()
        || address.isLoopbackAddress()
        || address.isLinkLocalAddress()
        || address.isSiteLocalAddress()
        || address.isMulticastAddress()) {
      return false;
    }
    byte[] bytes = address.getAddress();
    int first = bytes[0] & 0xff;
    int second = bytes[1] & 0xff;
    if (address instanceof Inet4Address) {
      return first != 0
          && first < 240
          && !(first == 100 && second >= 64 && second < 128) // carrier-grade NAT (RFC 6598)
          && !(first == 192 && second == 0 && bytes[2] == 0)
          && !(first == 198 && (second == 18 || second == 19));
    }
    // Global unicast, except tunnels that can reach any IPv4 address (6to4, Teredo).
    boolean isTunnel =
        (first == 0x20 && second == 0x02)
            || (first == 0x20 && second == 0x01 && bytes[2] == 0 && bytes[3] == 0);
    return (first & 0xe0) == 0x20 && !isTunnel;
  }
}
