package io.quorate.storage.platform.config;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.DiscoverySettings;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.settings.Settings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The initial nodes of a cluster whose addresses are discovered. The ids are configured, because
 * two partial answers could each satisfy a mere count.
 *
 * @param ids ascending
 */
public record Founders(List<String> ids, List<NodeSource> addresses) {
  private static final Pattern WILDCARD = Pattern.compile("[0.:]+");

  /** Parses the section {@code founders}; empty if it is not set. */
  static Optional<Founders> read(Settings settings, HostPort advertised) {
    List<String> ids = settings.list("founders.ids").stream().sorted().toList();
    List<NodeSource> addresses = DiscoverySettings.sources(settings, "founders.addresses");
    if (ids.isEmpty() && addresses.isEmpty()) {
      return Optional.empty();
    }
    if (ids.isEmpty() || addresses.isEmpty()) {
      throw new ConfigException("set both founders.ids and founders.addresses");
    }
    if (Set.copyOf(ids).size() < ids.size()) {
      throw new ConfigException("founders.ids has an id twice: " + ids);
    }
    if (!ids.contains(settings.required("node.id"))) {
      throw new ConfigException(
          "founders.ids lacks this node's node.id; a later node has join instead of founders");
    }
    if (WILDCARD.matcher(advertised.host()).matches() || advertised.port() == 0) {
      throw new ConfigException(
          "other nodes can't reach this one at " + advertised + "; set node.advertise");
    }
    return Optional.of(new Founders(ids, addresses));
  }
}
