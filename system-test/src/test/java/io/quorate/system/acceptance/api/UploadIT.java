package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Targets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Parallel uploads of large values all succeed, because the gateway queues what the cluster can't
 * store at once.
 */
@ExtendWith(SharedCluster.class)
final class UploadIT {

  @ParameterizedTest
  @CsvSource({"1048576, 16, 4", "65536, 64, 8"})
  void allValuesOfParallelClientsAreStored(
      int bytes, int clients, int valuesEach, DevCluster cluster) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      List<Future<Map<Integer, Integer>>> uploads = new ArrayList<>();
      for (int client = 0; client < clients; client++) {
        String prefix = "large-" + bytes + "/" + client + "/";
        uploads.add(threads.submit(() -> upload(cluster, prefix, new byte[bytes], valuesEach)));
      }
      Map<Integer, Integer> statuses = new TreeMap<>();
      for (Future<Map<Integer, Integer>> upload : uploads) {
        upload.get().forEach((status, count) -> statuses.merge(status, count, Integer::sum));
      }
      assertThat(statuses).isEqualTo(Map.of(201, clients * valuesEach));
    } finally {
      threads.shutdownNow();
    }
  }

  private static Map<Integer, Integer> upload(
      DevCluster cluster, String prefix, byte[] value, int count) throws Exception {
    Map<Integer, Integer> statuses = new TreeMap<>();
    try (KvApi kv = new KvApi(cluster)) {
      for (int i = 0; i < count; i++) {
        statuses.merge(kv.send("PUT", Targets.kv(prefix + i), value).status(), 1, Integer::sum);
      }
    }
    return statuses;
  }
}
