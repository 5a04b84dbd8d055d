package io.quorate.system.bench.neighbours;

import static io.quorate.system.bench.neighbours.TenantConnection.NO_BODY;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.BulkWrite;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The costly writes. A load that deletes keys also writes them, and counts the deleted ones. */
final class WriteLoads {
  static final int LARGE_BYTES = 1_000_000;

  /** The load that the others are compared with, since it already takes all CPU time. */
  static final BusyLoad SMALL_PUTS = new BusyLoad("puts", "Small puts", 64, puts("w/", 256));

  static final BusyLoad BATCHES =
      new BusyLoad("batches", "Puts, in batches of 1,000", 16, WriteLoads::batches);

  private static final int BATCH = 1_000;
  private static final int LEASED_KEYS = 5_000;

  private WriteLoads() {}

  static List<BusyLoad> all() {
    return List.of(
        new BusyLoad("locks", "Acquisitions of one lock", 64, WriteLoads::locks),
        BATCHES,
        new BusyLoad(
            "direct-batches",
            "Puts, in a direct client's batches of 1,000",
            16,
            WriteLoads::directBatches),
        new BusyLoad(
            "bulk",
            "Keys, in bulk writes of 10,000",
            4,
            tenant -> number -> () -> tenant.bulk(i -> "m/" + number + "/" + i)),
        new BusyLoad(
            "deletions",
            "Keys, deleted by prefix 10,000 at once",
            4,
            tenant -> number -> deletions(tenant, "d/" + number + "/")),
        new BusyLoad(
            "revocations",
            "Keys of revoked leases with 5,000 each",
            4,
            tenant -> number -> revocations(tenant.http(), "r/" + number + "/")),
        new BusyLoad(
            "expiries",
            "Keys that expire 10,000 at once",
            4,
            tenant -> number -> expiries(tenant, "e/" + number + "/")),
        new BusyLoad("appends", "Appends of four bytes to 500 KB", 64, WriteLoads::appends),
        new BusyLoad("large-puts", "Puts of 1 MB", 16, puts("big/", LARGE_BYTES)));
  }

  private static BusyLoad.Setup puts(String prefix, int bytes) {
    byte[] value = BenchTenant.value(bytes);
    return tenant ->
        number -> {
          TenantConnection http = tenant.http();
          String target = "/v1/kv/" + prefix + number % 64;
          return () -> http.call("PUT", target, value);
        };
  }

  private static BusyLoad.Clients appends(BenchTenant tenant) throws IOException {
    tenant.http().call("PUT", "/v1/kv/log", BenchTenant.value(500_000));
    return number -> {
      TenantConnection http = tenant.http();
      return () -> http.call("POST", "/v1/kv/log?op=append", BenchTenant.value(4));
    };
  }

  private static BusyLoad.Clients locks(BenchTenant tenant) {
    return number -> {
      TenantConnection http = tenant.http();
      return () -> {
        Response held = http.send("POST", "/v1/locks/hot?ttl=10s&wait=20s", NO_BODY);
        return http.call("DELETE", "/v1/leases/" + held.json().required("lease").asText(), NO_BODY);
      };
    };
  }

  private static BusyLoad.Clients batches(BenchTenant tenant) {
    byte[] body = JsonBodies.batch(BATCH, i -> JsonBodies.put("b/" + i, BenchTenant.VALUE));
    return number -> {
      TenantConnection http = tenant.http();
      return () -> http.batch(body, BATCH);
    };
  }

  private static BusyLoad.Clients directBatches(BenchTenant tenant) throws InterruptedException {
    QuorateClient direct = tenant.direct();
    byte[] value = BenchTenant.VALUE.getBytes(UTF_8);
    BusyLoad.Client client =
        () -> {
          Batch batch = new Batch();
          for (int i = 0; i < BATCH; i++) {
            batch.put(("b/" + i).getBytes(UTF_8), value);
          }
          return FailedRequest.requireAll(
              direct.kv().batch(batch).stream().filter(BatchResult::ok).count(), BATCH);
        };
    Await.untilTrue(
        "a node responds directly", () -> client.next() > 0 && direct.directAnswers() > 0);
    return number -> client;
  }

  private static BusyLoad.Client deletions(BenchTenant tenant, String prefix) {
    TenantConnection http = tenant.http();
    String target = "/v1/kv?prefix=" + prefix + "&confirm=" + prefix;
    return () -> {
      tenant.bulk(i -> prefix + i);
      return http.send("DELETE", target, NO_BODY).json().required("deleted").asLong();
    };
  }

  private static BusyLoad.Client revocations(TenantConnection http, String prefix) {
    return () -> {
      String lease = http.grantLease(600);
      for (int from = 0; from < LEASED_KEYS; from += BATCH) {
        String start = "{'put':{'value':'v','lease':'" + lease + "','key':'" + prefix + from + "/";
        http.batch(JsonBodies.batch(BATCH, i -> start + i + "'}}"), BATCH);
      }
      http.call("DELETE", "/v1/leases/" + lease, NO_BODY);
      awaitEmpty(http, prefix);
      return LEASED_KEYS;
    };
  }

  private static BusyLoad.Client expiries(BenchTenant tenant, String prefix) {
    TenantConnection http = tenant.http();
    byte[] value = BenchTenant.VALUE.getBytes(UTF_8);
    return () -> {
      BulkWrite write = new BulkWrite();
      for (int i = 0; i < BenchTenant.BULK_KEYS; i++) {
        write.put((prefix + i).getBytes(UTF_8), value, Duration.ofSeconds(1));
      }
      long written = tenant.bulk(write);
      awaitEmpty(http, prefix);
      return written;
    };
  }

  private static void awaitEmpty(TenantConnection http, String prefix) throws InterruptedException {
    Await.until(
        "the deletion of " + prefix,
        () -> http.send("GET", "/v1/kv?limit=1&prefix=" + prefix, NO_BODY).json(),
        page -> page.required("items").isEmpty() && !page.hasNonNull("next_page_token"));
  }
}
