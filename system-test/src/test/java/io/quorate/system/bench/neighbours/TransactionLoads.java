package io.quorate.system.bench.neighbours;

import java.util.List;
import java.util.function.IntFunction;

/** The costly transactions. */
final class TransactionLoads {
  private static final int WIDTH = 128;

  private TransactionLoads() {}

  static List<BusyLoad> all() {
    return List.of(
        guarded(
            "guarded-puts",
            "Puts that compare the count of 20,000 keys",
            "{'start':'k/000','end':'k/020','op':'<','count':25000}"),
        guarded(
            "digests",
            "Puts that compare the digest of 25,000 keys",
            "{'start':'k/000','end':'k/025','op':'!=','digest':'0000000000000001'}"),
        new BusyLoad(
            "transactions",
            "Transactions of 128 comparisons and increments",
            16,
            tenant -> commits(tenant, TransactionLoads::widest)),
        new BusyLoad(
            "two-groups",
            "Transactions of 128 keys in two groups",
            BusyLoad.Layout.TWO_GROUPS,
            16,
            tenant -> commits(tenant, TransactionLoads::widest)),
        new BusyLoad(
            "large-transactions",
            "Transactions of 128 puts and 4 MB",
            4,
            tenant -> commits(tenant, TransactionLoads::largest)));
  }

  private static BusyLoad guarded(String name, String title, String comparison) {
    byte[] body = JsonBodies.transaction(comparison, JsonBodies.put("x", "1"));
    return new BusyLoad(
        name,
        title,
        16,
        tenant -> {
          tenant.fill();
          return commits(tenant, number -> body);
        });
  }

  /** No two clients share a key. */
  private static byte[] widest(int client) {
    return JsonBodies.transaction(
        JsonBodies.list(WIDTH, i -> "{'key':'t/%s/%s','op':'>=','number':0}".formatted(client, i)),
        JsonBodies.list(WIDTH, i -> "{'increment':{'key':'t/%s/%s','by':1}}".formatted(client, i)));
  }

  private static byte[] largest(int client) {
    String value = "v".repeat(4_000_000 / WIDTH);
    return JsonBodies.transaction(
        "", JsonBodies.list(WIDTH, i -> JsonBodies.put("u/" + client + "/" + i, value)));
  }

  private static BusyLoad.Clients commits(BenchTenant tenant, IntFunction<byte[]> bodies) {
    return number -> {
      TenantConnection http = tenant.http();
      byte[] body = bodies.apply(number);
      return () -> http.commit(body);
    };
  }
}
