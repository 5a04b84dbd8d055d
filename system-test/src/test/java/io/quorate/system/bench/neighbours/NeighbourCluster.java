package io.quorate.system.bench.neighbours;

import io.quorate.client.QuorateClient;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.workload.ServiceTenants;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Three nodes and two groups, with a quiet tenant and a busy one of each layout. For one thread.
 */
final class NeighbourCluster implements AutoCloseable {
  /** A group counts as shared for ten seconds after the last request of another tenant. */
  private static final long SHARED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final DevCluster cluster;
  private final QuorateClient staff;
  private final Map<String, BenchTenant> tenants = new HashMap<>();
  private final Map<BenchTenant, Long> lastUseNanos = new HashMap<>();

  NeighbourCluster(String name, Map<String, String> environment)
      throws IOException, InterruptedException {
    Map<String, String> all = new HashMap<>(environment);
    all.put("QUORATE_GATEWAY_DIRECT_ACCESS", "true");
    all.put("QUORATE_AUTOPILOT_BALANCE_AFTER_MS", "1d"); // It would separate the tenants.
    cluster =
        DevCluster.start(name, new DevCluster.Options(2, all), data -> {}, List.of("--etcd", "0"));
    staff = cluster.client("system");
  }

  private BenchTenant tenant(String name, BusyLoad.Layout layout) throws IOException {
    if (!tenants.containsKey(name)) {
      List<String> groups = List.of("g1", "g2").subList(0, layout.groups);
      String key = ServiceTenants.create(staff.admin(), name, layout.shards, groups);
      tenants.put(name, new BenchTenant(cluster.url(), cluster.etcdUrl().orElseThrow(), key));
    }
    return tenants.get(name);
  }

  private BenchTenant tenantOf(BusyLoad load) throws IOException {
    return tenant("busy-" + load.layout().shards + "-in-" + load.layout().groups, load.layout());
  }

  /** Writes the load's keys, and creates its clients. */
  BusyClients prepare(BusyLoad load, int clients) throws Exception {
    BenchTenant tenant = tenantOf(load);
    return new BusyClients(load.setup().prepare(tenant), clients, () -> release(tenant));
  }

  /** Waits until the groups no longer count as shared between this load and an earlier one. */
  void awaitAlone(BusyLoad load) throws IOException, InterruptedException {
    lastUseNanos.remove(tenantOf(load));
    for (long nanos : lastUseNanos.values()) {
      TimeUnit.NANOSECONDS.sleep(nanos + SHARED_NANOS - System.nanoTime());
    }
  }

  QuietTenant quiet() throws IOException {
    BenchTenant tenant = tenant("quiet", BusyLoad.Layout.ONE_GROUP);
    return QuietTenant.overHttp(tenant, () -> release(tenant));
  }

  private void release(BenchTenant tenant) {
    tenant.disconnect();
    lastUseNanos.put(tenant, System.nanoTime());
  }

  @Override
  public void close() throws IOException {
    try (cluster;
        staff) {
      tenants.values().forEach(BenchTenant::close);
      cluster.discard();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
