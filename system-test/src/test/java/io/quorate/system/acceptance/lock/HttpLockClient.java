package io.quorate.system.acceptance.lock;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.util.Optional;

/** Acquires a lock with one HTTP request, under a lease that the gateway grants. */
final class HttpLockClient implements LockClient {
  private static final byte[] NONE = {};

  private final KvApi http;

  HttpLockClient(DevCluster cluster) {
    http = new KvApi(cluster);
  }

  @Override
  public Optional<HeldLock> take(String lock) throws IOException {
    Response answer = http.send("POST", "/v1/locks/" + lock + "?ttl=2s&wait=10s", NONE);
    if (answer.status() != 200) {
      return Optional.empty();
    }
    JsonNode taken = answer.json();
    String lease = taken.required("lease").textValue();
    return Optional.of(
        new HeldLock(
            taken.required("key").textValue(),
            taken.required("fencing_token").asLong(),
            () -> http.send("DELETE", "/v1/locks/" + lock + "?lease=" + lease, NONE),
            () -> {}));
  }

  @Override
  public void close() {
    http.close();
  }
}
