package io.quorate.system.bench.neighbours;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.system.bench.neighbours.TenantConnection.NO_BODY;

import io.quorate.system.bench.etcd.EtcdConnection;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The costly reads and watches. */
final class ReadLoads {
  private static final String PUT_EVENT = "\"type\":\"put\"";
  private static final int WATCHES_PER_CLIENT = 500;

  private ReadLoads() {}

  static List<BusyLoad> all() {
    return List.of(
        new BusyLoad("gets", "Small gets", 64, tenant -> gets(tenant, 256)),
        new BusyLoad(
            "large-gets", "Gets of 1 MB", 16, tenant -> gets(tenant, WriteLoads.LARGE_BYTES)),
        new BusyLoad("get-batches", "Gets of 1.5 MiB, in batches of 10", 4, ReadLoads::getBatches),
        new BusyLoad("scans", "Keys, in scans of 10,000", 16, ReadLoads::scans),
        scan("searches", "Pages of a search in 100,000 keys", "contains=absent", "\"items\":"),
        scan("counts", "Pages of a count of 100,000 keys", "count=true", "\"count\":"),
        scan(
            "folders",
            "Listings of 100 folders, with counts",
            "delimiter=/&details=true",
            "\"prefix\":"),
        new BusyLoad("grpc-scans", "gRPC scans of 100,000 keys", 4, ReadLoads::grpcScans),
        new BusyLoad(
            "history", "Versions of 40 KB, in pages of a key's history", 16, ReadLoads::history),
        new BusyLoad(
            "catch-up", "Events of watches that start 10,000 changes back", 16, ReadLoads::catchUp),
        new BusyLoad(
            "fan-out",
            "Events of 1,000 watches",
            2,
            tenant -> number -> fanOut(tenant, "f/" + number + "/")));
  }

  private static BusyLoad.Clients gets(BenchTenant tenant, int bytes) throws IOException {
    tenant.http().call("PUT", "/v1/kv/read", BenchTenant.value(bytes));
    return number -> {
      TenantConnection http = tenant.http();
      return () -> http.call("GET", "/v1/kv/read", NO_BODY);
    };
  }

  private static BusyLoad.Clients getBatches(BenchTenant tenant) throws IOException {
    tenant.http().call("PUT", "/v1/kv/largest", BenchTenant.value(1_536 * 1_024));
    byte[] body = JsonBodies.batch(10, i -> "{'get':{'key':'largest'}}");
    return number -> {
      TenantConnection http = tenant.http();
      return () -> http.batch(body, 10);
    };
  }

  /** Counts keys, because a gateway returns shorter pages when many scans share its buffers. */
  private static BusyLoad.Clients scans(BenchTenant tenant) throws IOException {
    tenant.fill();
    return number -> {
      TenantConnection http = tenant.http();
      return () -> http.count("GET", "/v1/kv?prefix=k/&limit=10000", NO_BODY, "\"key\":");
    };
  }

  private static BusyLoad scan(String name, String title, String query, String marker) {
    String target = "/v1/kv?prefix=k/&" + query;
    return new BusyLoad(
        name,
        title,
        16,
        tenant -> {
          tenant.fill();
          return number -> {
            TenantConnection http = tenant.http();
            return () -> FailedRequest.require(http.count("GET", target, NO_BODY, marker) > 0);
          };
        });
  }

  private static BusyLoad.Clients grpcScans(BenchTenant tenant) throws IOException {
    tenant.fill();
    EtcdConnection grpc = tenant.grpc();
    return number ->
        () -> {
          var request = ScanRequest.newBuilder().setPrefix(copyFromUtf8("k/"));
          grpc.call("quorate.v1.Kv", "Scan", request, ScanResponse.getDefaultInstance());
          return 1;
        };
  }

  private static BusyLoad.Clients history(BenchTenant tenant) throws IOException {
    tenant
        .http()
        .batch(JsonBodies.batch(100, i -> JsonBodies.put("versions", "v".repeat(40_000))), 100);
    return number -> {
      TenantConnection http = tenant.http();
      return () -> http.count("GET", "/v1/history?key=versions&limit=100", NO_BODY, PUT_EVENT);
    };
  }

  private static BusyLoad.Clients catchUp(BenchTenant tenant) throws IOException {
    tenant.bulk(i -> "c/" + i); // The previous values.
    String position =
        tenant
            .http()
            .send("GET", "/v1/kv?prefix=c/&limit=1", NO_BODY)
            .json()
            .required("position")
            .asText();
    tenant.bulk(i -> "c/" + i);
    return number -> {
      TenantConnection http = tenant.http();
      return () -> {
        try (http) {
          http.watch("prefix=c/&previous=true&after=" + position);
          return http.awaitEvents(PUT_EVENT, BenchTenant.BULK_KEYS);
        }
      };
    };
  }

  /** Writes a batch, and reads it from all watches. */
  private static BusyLoad.Client fanOut(BenchTenant tenant, String prefix) throws IOException {
    List<TenantConnection> watches =
        Stream.generate(tenant::http).limit(WATCHES_PER_CLIENT).toList();
    for (TenantConnection watch : watches) {
      watch.watch("prefix=" + prefix);
      watch.awaitEvents("event: progress", 1);
    }
    TenantConnection writer = tenant.http();
    byte[] body = JsonBodies.batch(100, i -> JsonBodies.put(prefix + i, BenchTenant.VALUE));
    return () -> {
      writer.batch(body, 100);
      long events = 0;
      for (TenantConnection watch : watches) {
        events += watch.awaitEvents(PUT_EVENT, 100);
      }
      return events;
    };
  }
}
