package io.quorate.system.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.KeyValue;
import io.quorate.client.ScanRequest;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Response;
import io.quorate.system.move.Twin.Call;
import io.quorate.system.move.Twins.Pair;
import java.io.IOException;
import java.util.List;

/**
 * Makes both {@link Twins} full for the time of two moves, and compares their rejections and their
 * usage. Groups learn of each other's usage late, so the quota is one that the keys of the barriers
 * fill permanently.
 *
 * @param witness a tenant with one key in each shard, and shards in every group. Its quota is in
 *     force only while the twins' are. So when all of its shards reject keys, every group has the
 *     twins' totals, including a group that is about to get its first shards of the moving twin.
 */
record TwinQuotas(Twins twins, Twin witness, AdminApi staff, RandomMover mover) {
  private static final Call CREATE = Twins.putIntoAllShards("probe/", "new");
  private static final Call DELETE = Call.of("DELETE", "/v1/kv?prefix=probe/&confirm=probe/");

  void exceed() throws Exception {
    List<Twin> both = List.of(twins.both.still(), twins.both.moving());
    String quota = "{\"max_keys\":" + Twins.SHARDS + "}";
    limit(both, quota, 507);
    limit(List.of(witness), quota, 507);
    Pair<String> usage = twins.each(TwinQuotas::settledUsage);
    twins.requireEqual("the usage", usage);
    for (int first = twins.moves(); twins.moves() < first + 2 && !mover.hasEnded(); ) {
      mover.permit();
      twins.compare(CREATE);
      JsonNode now = usage(twins.both.moving());
      if (now.required("complete").asBoolean()) {
        twins.requireEqual("the usage " + now, new Pair<>(usage.still(), totals(now)));
      }
    }
    limit(List.of(witness), "null", 201);
    limit(both, "null", 201);
  }

  /** Sets the quota, and waits until new keys get a status in all shards. */
  private void limit(List<Twin> tenants, String quota, int status) throws Exception {
    for (Twin twin : tenants) {
      staff
          .send("PATCH", "/admin/v1/tenants/" + twin.name, "{\"quota\":" + quota + "}")
          .expect(200);
    }
    for (Twin twin : tenants) {
      Await.untilTrue(
          "new keys of " + twin.name + " get " + status,
          () -> {
            Response created = twin.send(CREATE);
            twin.send(DELETE).expect(200);
            return Twins.statuses(created).stream().allMatch(got -> got == status);
          });
    }
  }

  private static String settledUsage(Twin twin) throws Exception {
    long keys = 0;
    long bytes = 0;
    for (KeyValue record : twin.client.kv().scan(ScanRequest.all()).stream().toList()) {
      keys++;
      bytes += record.key().length + record.value().length;
    }
    String stored = keys + " keys, " + bytes + " bytes";
    return Await.until("the usage is " + stored, () -> totals(usage(twin)), stored::equals);
  }

  private static JsonNode usage(Twin twin) throws IOException {
    return twin.send(Call.of("GET", "/admin/v1/tenants/" + twin.name + "/usage"))
        .expect(200)
        .json();
  }

  private static String totals(JsonNode usage) {
    return usage.required("keys") + " keys, " + usage.required("bytes") + " bytes";
  }
}
