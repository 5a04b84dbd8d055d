package io.quorate.cli.bench;

import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.Mix;
import java.util.Locale;

/** The named workloads: basic operation mixes, and those of YCSB. */
@SuppressWarnings("ImmutableEnumChecker") // a mix is a record of numbers
enum WorkloadName {
  PUT(Mix.PUTS, Distribution.UNIFORM),
  GET(Mix.GETS, Distribution.UNIFORM),
  MIXED(Mix.reads(50), Distribution.UNIFORM),
  SCAN(Mix.SCANS, Distribution.UNIFORM),
  A(Mix.reads(50), Distribution.ZIPFIAN),
  B(Mix.reads(95), Distribution.ZIPFIAN),
  C(Mix.GETS, Distribution.ZIPFIAN),
  E(new Mix(0, 0, 95, 5), Distribution.ZIPFIAN);

  final Mix mix;

  /** The default key distribution. */
  final Distribution distribution;

  WorkloadName(Mix mix, Distribution distribution) {
    this.mix = mix;
    this.distribution = distribution;
  }

  boolean scans() {
    return mix.scans() > 0;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
