package io.quorate.runtime.discovery;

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
 *
 * @param mustBeCurrent whether an answer of a Consul without a leader is a problem
 */
record ConsulService(String name, Optional<String> tag, ConsulAgent agent, boolean mustBeCurrent)
    implements NodeSource {
  static final String PREFIX = "consul+";

  @Override
  public Future<List<HostPort>> lookUp(Vertx vertx) {
    String query = tag.map(text -> "?tag=" + URLEncoder.encode(text, UTF_8)).orElse("");
    String path = "/v1/catalog/service/" + name + query;
    return agent
        .get(vertx, path)
        .compose(
            response -> complete(response, Optional.empty()),
            error -> lookUpStale(vertx, path + (tag.isEmpty() ? "?stale" : "&stale"), error));
  }

  /** Any server of Consul replies to this, even one that has not received the catalog yet. */
  private Future<List<HostPort>> lookUpStale(Vertx vertx, String path, Throwable error) {
    return agent
        .get(vertx, path)
        .transform(stale ->
            stale.failed() || addresses(stale.result().body()).isEmpty()
                ? Future.failedFuture(error)
                : complete(
                    stale.result(),
                    mustBeCurrent
                        ? Optional.of("its answer may be stale: " + SourceAnswer.reason(error))
                        : Optional.empty()));
  }

  private Future<List<HostPort>> complete(ConsulAgent.Response response, Optional<String> doubt) {
    List<HostPort> found = addresses(response.body());
    if (response.isFiltered()) {
      return Future.failedFuture(
          new DoubtfulAnswer(
              "Consul has left out instances; let its ACL token read the service and all its nodes",
              found));
    }
    return doubt.isPresent()
        ? Future.failedFuture(new DoubtfulAnswer(doubt.get(), found))
        : Future.succeededFuture(found);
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
