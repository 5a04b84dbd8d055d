package io.quorate.cli.dev;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Writes an example key in several versions, by different authors, below a rule that keeps them.
 */
record DemoHistory(DevClients clients, String tenant) {
  static final String KEY = "config/checkout";

  private static final String PREFIX = "config/";
  private static final int KEPT_VERSIONS = 10;
  private static final String DEPLOYER = "deployer";
  private static final List<String> AUTHORS = List.of("admin", "developer", "admin", DEPLOYER);

  /** Continues after the version that the key has. A key with another value stays as it is. */
  void write(QuorateClient owner, ObjectNode last) throws IOException {
    var _ = owner.admin().setVersionRule(tenant, PREFIX.getBytes(UTF_8), KEPT_VERSIONS);
    ObjectNode third = last.deepCopy().put("timeout_ms", 4_000);
    ObjectNode second = third.deepCopy().put("replicas", 4);
    ObjectNode first = second.deepCopy().without("retries");
    List<String> values = Stream.of(first, second, third, last).map(JsonNode::toString).toList();
    String current = owner.kv().get(KEY).map(KeyValue::valueText).orElse(null);
    if (current != null && !values.contains(current)) {
      return;
    }
    for (int i = current == null ? 0 : values.indexOf(current) + 1; i < values.size(); i++) {
      try (QuorateClient author = signIn(owner, AUTHORS.get(i))) {
        var _ = author.kv().put(KEY, values.get(i).getBytes(UTF_8));
      }
    }
  }

  private QuorateClient signIn(QuorateClient owner, String user) throws IOException {
    if (!user.equals(DEPLOYER)) {
      return clients.signIn(tenant, user);
    }
    if (owner.identities().users().stream().noneMatch(known -> known.username().equals(user))) {
      var _ = owner.identities().createServiceAccount(user, List.of("writer"));
    }
    String apiKey =
        Objects.requireNonNull(
            owner.identities().createApiKey("release-pipeline", user, List.of(), "90d").apiKey());
    QuorateClient client = clients.connect();
    var _ = client.auth().loginWithApiKey(apiKey);
    return client;
  }
}
