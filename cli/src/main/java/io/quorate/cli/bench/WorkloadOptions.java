package io.quorate.cli.bench;

import io.quorate.cli.ByteSize;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.proto.op.Limits;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the keys, values and operation mix of a load test. */
final class WorkloadOptions {
  /** The maximum size of one page of a scan. */
  private static final int MAX_SCAN_BYTES = 4 << 20;

  private static final long MAX_KEYS = KeySpace.MAX_KEYS - KeySpace.MAX_KEYS / 10;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Number of keys (default: ${DEFAULT-VALUE}).")
  long keys;

  @Option(
      names = "--value-size",
      paramLabel = "SIZE",
      defaultValue = "256",
      converter = ByteSize.class,
      description = "Size of each value: 256, 4KiB, 1MiB (default: ${DEFAULT-VALUE}).")
  long valueBytes;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "bench/",
      description = "Prefix of the keys (default: ${DEFAULT-VALUE}).")
  String prefix;

  @Option(
      names = "--distribution",
      paramLabel = "NAME",
      description =
          "Key distribution, uniform or zipfian (default: uniform; zipfian for a, b, c, e).")
  @Nullable Distribution distribution;

  @Option(
      names = "--reads",
      paramLabel = "PERCENT",
      description = "Percentage of gets in the workload mixed (default: 50).")
  @Nullable Integer reads;

  @Option(
      names = "--rows",
      paramLabel = "N",
      defaultValue = "100",
      description = "Keys that one scan reads (default: ${DEFAULT-VALUE}).")
  int rows;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Random seed; the same seed gives the same operations (default: ${DEFAULT-VALUE}).")
  long seed;

  @Option(names = "--request-ids", description = "Send each write with an idempotency key.")
  boolean requestIds;

  Workload workload(WorkloadName name) {
    Mix mix = name.mix;
    if (reads != null) {
      UsageChecks.check(
          name == WorkloadName.MIXED, "--reads is only valid with the workload \"mixed\"");
      UsageChecks.check("--reads", reads, 0, 100);
      mix = Mix.reads(reads);
    }
    UsageChecks.check(!prefix.isEmpty(), "--prefix is empty; name a folder, such as bench/");
    UsageChecks.check("--keys", keys, 1, MAX_KEYS);
    UsageChecks.check("--value-size", valueBytes, 0, Limits.MAX_VALUE_BYTES);
    UsageChecks.check(
        prefix.getBytes(StandardCharsets.UTF_8).length <= Limits.MAX_KEY_BYTES / 2,
        "--prefix is too long");
    if (name.scans()) {
      UsageChecks.check("--rows", rows, 1, Limits.MAX_SCAN_ROWS);
      UsageChecks.check(
          rows * valueBytes <= MAX_SCAN_BYTES,
          "one scan would exceed the limit of 4 MiB; lower --rows or --value-size");
      UsageChecks.check(
          keys % rows == 0,
          "--keys must be a multiple of --rows, so that all scans have the same size");
    }
    return new Workload(
            mix,
            distribution == null ? name.distribution : distribution,
            keys,
            new KeySpace(prefix, name.scans() ? rows : 0),
            (int) valueBytes,
            seed)
        .withRequestIds(requestIds);
  }
}
