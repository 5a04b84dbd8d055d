package io.quorate.gateway.issuer;

import io.quorate.proto.config.HostPort;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Allowlist of hosts from which this gateway fetches issuers' keys. It comes from the gateway's
 * configuration, not the catalog, so that managing issuers does not allow calling arbitrary hosts.
 *
 * @param hosts such as {@code login.example.com}, or with a port; empty allows none
 * @param privateAddresses whether the hosts may resolve to private addresses
 * @param authority PEM file of the CA of their certificates; empty uses Java's trust store
 * @param secrets a directory with the client secrets, in files that are named after their issuers
 * @param proxy an HTTP proxy that tunnels all connections to these hosts
 * @param kubernetes an issuer whose keys are fetched without regard to the other components
 */
public record IssuerAccess(
    Set<String> hosts,
    boolean privateAddresses,
    Optional<Path> authority,
    Optional<Path> secrets,
    Optional<HostPort> proxy,
    Optional<KubernetesIssuer> kubernetes) {
  public static final IssuerAccess NONE =
      new IssuerAccess(Set.of(), false, Optional.empty(), Optional.empty(), Optional.empty());

  public IssuerAccess {
    hosts = Set.copyOf(hosts);
  }

  /** Creates an allowlist without a Kubernetes cluster. */
  public IssuerAccess(
      Set<String> hosts,
      boolean privateAddresses,
      Optional<Path> authority,
      Optional<Path> secrets,
      Optional<HostPort> proxy) {
    this(hosts, privateAddresses, authority, secrets, proxy, Optional.empty());
  }

  /** Why this gateway does not fetch the keys of the issuer with that URL; empty if it does. */
  public Optional<String> objectionToIssuer(String url) {
    return kubernetes.filter(cluster -> cluster.url().equals(url)).isPresent()
        ? Optional.empty()
        : objection(URI.create(url));
  }

  /** Why this gateway does not connect to a URL's host; empty if it does. */
  Optional<String> objection(URI url) {
    String host = url.getPort() < 0 ? url.getHost() : url.getHost() + ":" + url.getPort();
    return hosts.contains(host)
        ? Optional.empty()
        : Optional.of(host + " is not among auth.issuer_hosts of this gateway");
  }
}
