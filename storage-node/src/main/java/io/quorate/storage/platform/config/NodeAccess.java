package io.quorate.storage.platform.config;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.settings.Secret;
import java.util.List;
import java.util.Optional;

/**
 * The part of a node's configuration that a command needs to call the cluster as that node.
 *
 * @param addresses the node's own address, followed by those of its configured peers
 * @param sources where it discovers other nodes; none if it has peers
 */
public record NodeAccess(
    String nodeId,
    List<HostPort> addresses,
    List<NodeSource> sources,
    String clusterName,
    Secret secret,
    Optional<TlsFiles> tls) {
  public NodeAccess {
    addresses = List.copyOf(addresses);
  }
}
