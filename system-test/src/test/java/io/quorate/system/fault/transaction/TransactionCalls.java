package io.quorate.system.fault.transaction;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.IdempotentClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Requests and connections that the tests with transactions share. */
public final class TransactionCalls {
  private TransactionCalls() {}

  public static List<SignedInGateway> endpoints(NetworkedCluster cluster) throws IOException {
    List<SignedInGateway> endpoints = new ArrayList<>();
    for (String gateway : cluster.gatewayIds()) {
      endpoints.add(new SignedInGateway(cluster.url(gateway), cluster.session(gateway)));
    }
    return endpoints;
  }

  /** A Java client of the first gateway, which retries for two minutes. */
  public static QuorateClient signIn(NetworkedCluster cluster, String tenant) throws IOException {
    return signIn(cluster, tenant, List.of("gw1"));
  }

  /** The same for a client that fails over between gateways. */
  public static QuorateClient signIn(NetworkedCluster cluster, String tenant, List<String> gateways)
      throws IOException {
    List<URI> urls = gateways.stream().map(cluster::url).toList();
    QuorateClient client = QuorateClient.builder(urls).timeout(Duration.ofMinutes(2)).build();
    var _ = client.auth().login(tenant, "admin", Files.readString(cluster.passwordFile()).strip());
    return client;
  }

  /** Keys with as many tags as the tenant has shards. */
  static LoadKeys keys(String run) {
    return new LoadKeys(
        run,
        IntStream.range(0, ShardMoves.SHARDS)
            .mapToObj(i -> "t" + i)
            .collect(Collectors.toMap(tag -> tag, tag -> tag)));
  }

  /** Runs a transaction exactly once; fails if that takes more than a minute. */
  public static JsonNode transact(List<SignedInGateway> endpoints, JsonNode request) {
    try (IdempotentClient client = new IdempotentClient(0, endpoints, new Random())) {
      return client.transact(request);
    }
  }

  /** Deletes a range in one transaction, which fails if one of its keys stays locked. */
  static void deleteUnlocked(List<SignedInGateway> endpoints, String prefix) {
    ObjectNode request = Json.object();
    request.putArray("success").addObject().putObject("delete_range").put("prefix", prefix);
    transact(endpoints, request);
  }
}
