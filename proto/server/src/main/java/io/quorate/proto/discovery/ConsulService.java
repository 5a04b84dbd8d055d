package io.quorate.proto.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;

/**
 * The instances of a service in Consul's catalog. Health checks are ignored, because a node becomes
 * ready only after the others have found it.
 */
record ConsulService(String name, Optional<String> tag, ConsulAgent agent) implements NodeSource {
  static final String PREFIX = "consul+";

  @Override
  public Future<List<HostPort>> lookUp(Vertx vertx) {
    String query = tag.map(text -> "?tag=" + URLEncoder.encode(text, UTF_8)).orElse("");
    return agent.get(vertx, "/v1/catalog/service/" + name + query).map(this::addresses);
  }

  private List<HostPort> addresses(Buffer body) {
    try {
      return body.toJsonArray().stream().map(instance -> address((JsonObject) instance)).toList();
    } catch (DecodeException | ClassCastException e) {
      throw new ConfigException(
          agent.url() + " sent no list of services; check discovery.consul.url", e);
    }
  }

  /** An instance without an address of its own has that of its machine. */
  private static HostPort address(JsonObject instance) {
    String own = instance.getString("ServiceAddress", "");
    return new HostPort(
        own.isEmpty() ? instance.getString("Address", "") : own,
        instance.getInteger("ServicePort", 0));
  }

  @Override
  public String toString() {
    return PREFIX + name;
  }
}
