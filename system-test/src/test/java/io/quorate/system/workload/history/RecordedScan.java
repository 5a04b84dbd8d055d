package io.quorate.system.workload.history;

import java.util.List;

/**
 * The result of one scan of a prefix within one shard. All its rows are from one revision of the
 * group.
 */
public record RecordedScan(
    int client,
    String prefix,
    long calledNanos,
    long returnedNanos,
    long revision,
    List<Row> rows) {

  /** A key that the scan found, with the revision of its value. */
  public record Row(String key, String value, long revision) {}

  public RecordedScan {
    rows = List.copyOf(rows);
  }
}
