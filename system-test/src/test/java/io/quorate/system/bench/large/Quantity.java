package io.quorate.system.bench.large;

import static io.quorate.system.harness.ResultTable.cell;

/** What a round measures. */
enum Quantity {
  LOAD("Load", "s"),
  ETCD_LOAD("etcd: load", "s"),
  CRASH("Restart after a kill", "s"),
  REBOOT("Restart after a reboot", "s"),
  ETCD_CRASH("etcd: restart after a kill", "s"),
  STOP("Clean stop", "s"),
  START("Start after a clean stop", "s"),
  EMPTY_START("Start of an empty cluster", "s"),
  BACKUP("Backup", "s"),
  RESTORE("Restore into a new tenant", "s"),
  GETS("Gets of random keys", "a second"),
  PUTS("Puts of random keys", "a second"),
  PUT_P99("p99 of those puts", "ms"),
  COLD_GETS("Gets with twice as much data as memory", "a second"),
  ETCD_COLD_GETS("etcd: gets with twice as much data as memory", "a second"),
  COLD_PUTS("Puts with twice as much data as memory", "a second"),
  ETCD_COLD_PUTS("etcd: puts with twice as much data as memory", "a second"),
  DISK("Files of a node, for each GB of data", "GB"),
  SNAPSHOT("Snapshots of all groups", "s"),
  HEAP("Largest heap of a node", "MB");

  final String title;
  private final String unit;

  Quantity(String title, String unit) {
    this.title = title;
    this.unit = unit;
  }

  String format(double value) {
    return cell(value < 1_000 ? "%,.1f %s" : "%,.0f %s", value, unit);
  }
}
