package io.quorate.system.bench.large;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.key.Shards;
import io.quorate.system.bench.ProcessUsage;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Finds out when a cluster serves, and whether a tenant holds the dataset. */
final class QuorateChecks {
  private static final int TIMEOUT_MS = 30_000;
  private static final byte[] NONE = {};

  private final DevCluster cluster;
  private final Dataset dataset;

  /** For each shard, the number of the last key that is loaded into it. */
  private final int[] lastKeys;

  /** For each shard, a key outside the dataset. It gets an empty value. */
  private final String[] probeKeys;

  QuorateChecks(DevCluster cluster, Dataset dataset) throws IOException {
    this.cluster = cluster;
    this.dataset = dataset;
    int shards = cluster.admin().get("/admin/v1/tenants/default").required("shards").asInt();
    this.lastKeys = new int[shards];
    this.probeKeys = new String[shards];
    int last = dataset.keys() - 1;
    for (int shard = 0; shard < shards; shard++) {
      lastKeys[shard] = last - firstIn(shard, shards, i -> dataset.key(last - i));
      probeKeys[shard] = "probe" + firstIn(shard, shards, i -> ("probe" + i).getBytes(US_ASCII));
    }
  }

  private static int firstIn(int shard, int shards, IntFunction<byte[]> keys) {
    return IntStream.iterate(0, i -> i + 1)
        .filter(i -> Shards.shardOf(keys.apply(i), shards) == shard)
        .findFirst()
        .orElseThrow();
  }

  /** Returns when each shard has served a linearizable read and a write. */
  void awaitServing(boolean isLoaded) throws InterruptedException {
    for (int i = 0; i < lastKeys.length; i++) {
      int shard = i;
      Await.until(
          "shard " + shard + " serves", QuorateRound.DEADLINE, () -> probe(shard, isLoaded));
    }
  }

  private Optional<String> probe(int shard, boolean isLoaded)
      throws IOException, InterruptedException {
    for (ServerProcess process : cluster.processes()) {
      if (ProcessUsage.hasEnded(process.pid())) {
        throw new AssertionError(process + " has ended; see " + process.log());
      }
    }
    try (KvApi kv = new KvApi(cluster.url(), cluster.session())) {
      Response read = kv.send("GET", target(lastKeys[shard]), NONE);
      if (read.status() != 200 && read.status() != 404) {
        // Rejections cost the starting gateway CPU time, so they must not be frequent.
        Thread.sleep(100);
        return Optional.of(read.toString());
      }
      if (isLoaded) {
        requireValue(lastKeys[shard], read);
      }
      var _ = kv.put(probeKeys[shard], "");
      return Optional.empty();
    }
  }

  /**
   * Checks that the replicas have equal checksums, that a tenant has as many keys and bytes as were
   * written, and that a sample of the values is right.
   */
  void verify(String tenant) throws IOException, InterruptedException {
    var _ = cluster.awaitAgreement();
    String path = "/admin/v1/tenants/" + tenant;
    long keys = dataset.keys() + (long) probeKeys.length;
    long bytes = dataset.bytes() + Arrays.stream(probeKeys).mapToInt(String::length).sum();
    JsonNode unusedUsage =
        Await.until(
            tenant + " has " + keys + " keys and " + bytes + " bytes",
            () -> cluster.admin().get(path + "/usage"),
            usage -> usage.path("keys").asLong() == keys && usage.path("bytes").asLong() == bytes);
    JsonNode granted = cluster.admin().send("POST", path + ":read", "{}").expect(200).json();
    String authorization = "Bearer " + granted.required("access_token").asText();
    try (HttpConnection connection = new HttpConnection(cluster.url(), TIMEOUT_MS)) {
      for (int number : dataset.sample()) {
        Response read =
            Await.until(
                "a read succeeds",
                () -> connection.send("GET", target(number), NONE, "Authorization", authorization),
                response -> response.status() < 500);
        requireValue(number, read);
      }
    }
  }

  private String target(int number) {
    return "/v1/kv/" + new String(dataset.key(number), US_ASCII);
  }

  private void requireValue(int number, Response read) {
    if (read.status() != 200 || !Arrays.equals(read.body(), dataset.value(number))) {
      throw new AssertionError(target(number) + " does not have its value: " + read);
    }
  }
}
