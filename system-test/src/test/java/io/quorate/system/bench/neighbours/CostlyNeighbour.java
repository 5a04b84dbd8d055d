package io.quorate.system.bench.neighbours;

import io.quorate.system.bench.Figures;
import io.quorate.system.bench.etcd.EtcdConnection;
import io.quorate.system.harness.ResultTable;
import java.net.URI;
import java.time.Duration;

/** A quiet tenant beside batches of 1,000 puts, on servers that the caller runs. For one thread. */
public final class CostlyNeighbour {
  private static final BusyLoad LOAD = WriteLoads.BATCHES;

  private final ResultTable table =
      new ResultTable(
          "System",
          "The neighbour's puts a second",
          "Quiet put p50 / p99, ms",
          "Quiet get p50 / p99, ms",
          "Errors");
  private final Duration length;

  public CostlyNeighbour(Duration length) {
    this.length = length;
  }

  /** Adds a row for the tenants of two API keys. */
  public void measureQuorate(String title, URI gateway, String quietKey, String busyKey)
      throws Exception {
    // Neither load uses the etcd port.
    try (BenchTenant light = new BenchTenant(gateway, gateway, quietKey);
        BenchTenant costly = new BenchTenant(gateway, gateway, busyKey);
        QuietTenant quiet = QuietTenant.overHttp(light, () -> {})) {
      measure(title, quiet, LOAD.setup().prepare(costly));
    }
  }

  /** Adds a row for two connections. */
  public void measureEtcd(String title, URI leader) throws Exception {
    try (EtcdConnection connection = new EtcdConnection(leader);
        QuietTenant quiet = QuietTenant.overEtcd(leader)) {
      measure(title, quiet, new EtcdLoads(connection).comparableTo(LOAD.name()).orElseThrow());
    }
  }

  private void measure(String title, QuietTenant quiet, BusyLoad.Clients clients) throws Exception {
    try (BusyClients busy = new BusyClients(clients, LOAD.clients(), () -> {})) {
      QuietTenant.Observed seen = busy.during(() -> quiet.observe(length.dividedBy(4), length));
      table.add(
          title,
          busy.summary(),
          Figures.latency(seen.puts()),
          Figures.latency(seen.gets()),
          seen.failures().toString());
    }
  }

  public ResultTable table() {
    return table;
  }
}
