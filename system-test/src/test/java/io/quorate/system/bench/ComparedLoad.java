package io.quorate.system.bench;

import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.bench.etcd.EtcdApi;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The loads under which Quorate is compared with etcd and with another commit. */
enum ComparedLoad {
  HTTP_PUT_64("HTTP put, 64 connections", LoadSpec.http(Mix.PUTS, 64)),
  HTTP_PUT_256("HTTP put, 256 connections", LoadSpec.http(Mix.PUTS, 256)),
  HTTP_GET_64("HTTP get, 64 connections", LoadSpec.http(Mix.GETS, 64)),
  GRPC_PUT("gRPC put, 8 connections × 32 streams", LoadSpec.grpc(Mix.PUTS, 8, 32)),
  HTTP_PUT_KEYED(
      "HTTP put with an idempotency key, 64 connections", keyed(LoadSpec.http(Mix.PUTS, 64))),
  GRPC_PUT_KEYED(
      "gRPC put with a request id, 8 connections × 32 streams",
      keyed(LoadSpec.grpc(Mix.PUTS, 8, 32))),
  GRPC_GET("gRPC get, 8 connections × 32 streams", LoadSpec.grpc(Mix.GETS, 8, 32)),
  SCAN_100("HTTP scan of 100 keys, 16 connections", LoadSpec.http(Mix.SCANS, 16)),
  PUT_1("HTTP put, 1 connection", LoadSpec.http(Mix.PUTS, 1)),
  OPEN_4000(
      "HTTP put at a fixed 4,000/s, 64 connections", LoadSpec.http(Mix.PUTS, 64).atRate(4_000)),
  ETCD_PUT("etcd's API: put, 64 streams", etcdApi(LoadSpec.Wire.ETCD, Mix.PUTS)),
  ETCD_TXN("etcd's API: compare and put, 64 streams", etcdApi(LoadSpec.Wire.ETCD_TXN, Mix.PUTS)),
  ETCD_GET("etcd's API: get, 64 streams", etcdApi(LoadSpec.Wire.ETCD, Mix.GETS)),
  ETCD_LIST("etcd's API: list of 10,000 keys, 4 streams", lists(10_000)),
  PUT_64K("HTTP put of 64 KiB, 16 connections", largeValues(1_000, 64 << 10)),
  PUT_1M("HTTP put of 1 MiB, 16 connections", largeValues(100, 1 << 20)),
  TXN_ONE_GROUP(
      "gRPC transaction of two puts in one group, 8 connections × 32 streams",
      pairs(LoadSpec.Wire.PAIR_IN_ONE_GROUP)),
  TXN_TWO_GROUPS(
      "gRPC transaction of two puts in two groups, 8 connections × 32 streams",
      pairs(LoadSpec.Wire.PAIR_IN_TWO_GROUPS));

  static final List<ComparedLoad> MAIN_TABLE =
      List.of(
          HTTP_PUT_64,
          PUT_1,
          HTTP_GET_64,
          SCAN_100,
          GRPC_PUT,
          GRPC_GET,
          TXN_ONE_GROUP,
          TXN_TWO_GROUPS,
          ETCD_PUT,
          ETCD_GET);

  static final String HELP =
      "Measure these of ${COMPLETION-CANDIDATES}. The default is ${DEFAULT-VALUE}.";

  final String title;

  @SuppressWarnings("ImmutableEnumChecker") // a record of immutable values
  final LoadSpec spec;

  ComparedLoad(String title, LoadSpec spec) {
    this.title = title;
    this.spec = spec;
  }

  private static LoadSpec keyed(LoadSpec spec) {
    return spec.of(spec.workload().withRequestIds(true));
  }

  private static LoadSpec etcdApi(LoadSpec.Wire wire, Mix mix) {
    return new LoadSpec(LoadSpec.workload(mix), wire, 4, 16, 0);
  }

  private static LoadSpec pairs(LoadSpec.Wire wire) {
    return new LoadSpec(LoadSpec.workload(Mix.PUTS), wire, 8, 32, 0);
  }

  private static LoadSpec lists(int keys) {
    KeySpace own = new KeySpace("list/", keys);
    Workload workload =
        new Workload(Mix.SCANS, Distribution.UNIFORM, 2L * keys, own, LoadSpec.VALUE_BYTES, 1);
    return new LoadSpec(workload, LoadSpec.Wire.ETCD, 4, 1, 0);
  }

  private static LoadSpec largeValues(long keys, int valueBytes) {
    KeySpace own = new KeySpace("large/", 0);
    return LoadSpec.http(Mix.PUTS, 16)
        .of(new Workload(Mix.PUTS, Distribution.UNIFORM, keys, own, valueBytes, 1));
  }

  static boolean needEtcdPort(List<ComparedLoad> loads) {
    return loads.stream().anyMatch(load -> load.spec.wire().isEtcdApi());
  }

  /** Stores the keys of some loads, each key space once. */
  static void fill(Side side, List<ComparedLoad> loads) throws IOException, InterruptedException {
    // Quorate serves etcd's API from a tenant of its own.
    Set<KeySpace> stored = new HashSet<>();
    Set<KeySpace> storedByEtcdApi = side instanceof QuorateSide ? new HashSet<>() : stored;
    for (ComparedLoad load : loads) {
      Workload workload = load.spec.workload();
      boolean isEtcdApi = load.spec.wire().isEtcdApi();
      if ((isEtcdApi ? storedByEtcdApi : stored).add(workload.keySpace())) {
        System.out.println("storing the keys in " + side.name());
        if (isEtcdApi) {
          EtcdApi.fill(side.http2(side.etcdUrl()), workload);
        } else {
          side.fill(workload);
        }
      }
    }
  }

  /** Its name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
