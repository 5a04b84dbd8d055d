package io.quorate.gateway.issuer;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Allowlist of hosts from which this gateway fetches issuers' keys. It comes from the gateway's
 * configuration, not the catalog, so that managing issuers does not allow calling arbitrary hosts.
 *
 * @param hosts such as {@code login.example.com}, or with a port; empty: nowhere
 * @param privateAddresses whether they may be in networks that only we can reach
 * @param authority PEM file of who signs their certificates; empty: those that Java trusts
 */
public record IssuerAccess(Set<String> hosts, boolean privateAddresses, Optional<Path> authority) {
  public static final IssuerAccess NONE = new IssuerAccess(Set.of(), false, Optional.empty());

  public IssuerAccess {
    hosts = Set.copyOf(hosts);
  }
}
