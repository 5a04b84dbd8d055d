package io.quorate.proto.config;

import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/** A TCP address: {@code host:port} or {@code [::1]:port}. */
public record HostPort(String host, int port) {

  public HostPort {
    if (host.isEmpty()) {
      throw new ConfigException("an address needs a host before its colon");
    }
    if (port < 0 || port > 65_535) {
      throw new ConfigException("port " + port + " is not between 0 and 65535");
    }
  }

  /** Parses {@code host:port}. Error messages quote the text. */
  public static HostPort parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 0) {
      throw new ConfigException("\"" + text + "\" is not host:port");
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    try {
      return new HostPort(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new ConfigException("\"" + text + "\" is not host:port: the port is not a number", e);
    }
  }

  /** Whether a host stands for all addresses of the machine that listens on it. */
  public static boolean isWildcard(String host) {
    return host.equals("0.0.0.0") || host.equals("::");
  }

  /** Whether only this machine can reach it. Resolves the host's name. */
  public boolean isLoopback() {
    try {
      return Stream.of(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      throw ConfigException.unavailable("the host of " + this + " can't be resolved", e);
    }
  }

  /** The address for a client. IPv6 brackets are kept: they are part of the HTTP authority. */
  public SocketAddress socketAddress() {
    return SocketAddress.inetSocketAddress(port, host.indexOf(':') >= 0 ? "[" + host + "]" : host);
  }

  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
