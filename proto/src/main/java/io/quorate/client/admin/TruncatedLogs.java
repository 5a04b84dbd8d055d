package io.quorate.client.admin;

import java.util.List;

/** The Raft logs of a group's members after a truncation. */
public record TruncatedLogs(
    List<TruncatedLog> items,
    @Schema("Members that were not up, and so keep their logs") List<String> skipped) {

  public TruncatedLogs {
    items = Lists.copyOrEmpty(items);
    skipped = Lists.copyOrEmpty(skipped);
  }

  /** One member's log. */
  public record TruncatedLog(
      String nodeId,
      @Schema("The verified snapshot that has replaced the entries") String snapshotId,
      @Schema("Above `log_last_index` if the log is empty") long logFirstIndex,
      long logLastIndex,
      long logBytes) {}
}
