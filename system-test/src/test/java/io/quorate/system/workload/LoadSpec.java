package io.quorate.system.workload;

import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A load that any kind of cluster can be put under.
 *
 * @param streams calls at a time on each connection; by HTTP it is 1
 * @param perSecond 0: a closed loop
 */
public record LoadSpec(
    Workload workload, Wire wire, int connections, int streams, double perSecond) {
  public static final int KEYS = 100_000;
  public static final int VALUE_BYTES = 256;
  private static final int SCAN_ROWS = 100;
  private static final AtomicLong PLANS = new AtomicLong();

  /** How requests travel. */
  public enum Wire {
    HTTP,
    GRPC,
    /** etcd's gRPC API on both systems. */
    ETCD,
    /** The same, with each put in a transaction that compares the key's revision. */
    ETCD_TXN,
    /**
     * Each system's gRPC API, with transactions that put two keys of different shards in one group.
     */
    PAIR_IN_ONE_GROUP,
    /** The same, with keys that Quorate has in two groups. */
    PAIR_IN_TWO_GROUPS;

    public boolean isEtcdApi() {
      return this == ETCD || this == ETCD_TXN;
    }
  }

  /** The usual workload: 100,000 keys, 256 bytes, uniform. */
  public static Workload workload(Mix mix) {
    return workload(mix, KEYS, VALUE_BYTES);
  }

  public static Workload workload(Mix mix, long keys, int valueBytes) {
    boolean scans = mix.scans() > 0;
    KeySpace space = new KeySpace(scans ? "scan/" : "bench/", scans ? SCAN_ROWS : 0);
    return new Workload(mix, Distribution.UNIFORM, keys, space, valueBytes, 1);
  }

  public static LoadSpec http(Mix mix, int connections) {
    return new LoadSpec(workload(mix), Wire.HTTP, connections, 1, 0);
  }

  public static LoadSpec grpc(Mix mix, int connections, int streams) {
    return new LoadSpec(workload(mix), Wire.GRPC, connections, streams, 0);
  }

  public LoadSpec atRate(double newPerSecond) {
    return new LoadSpec(workload, wire, connections, streams, newPerSecond);
  }

  public LoadSpec of(Workload newWorkload) {
    return new LoadSpec(newWorkload, wire, connections, streams, perSecond);
  }

  public boolean hasLargeValues() {
    return workload.valueBytes() > VALUE_BYTES;
  }

  /**
   * Each plan draws other keys. With one seed, a turn would repeat the keys of its warm-up, and
   * find them in every cache.
   */
  public LoadPlan plan(Duration duration) {
    Workload drawn =
        new Workload(
            workload.mix(),
            workload.distribution(),
            workload.keys(),
            workload.keySpace(),
            workload.valueBytes(),
            workload.seed() + (PLANS.getAndIncrement() << Integer.SIZE),
            workload.firstInsert(),
            workload.withRequestIds());
    return LoadPlans.atRate(perSecond, drawn, connections, duration);
  }
}
