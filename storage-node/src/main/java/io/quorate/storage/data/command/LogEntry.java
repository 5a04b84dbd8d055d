package io.quorate.storage.data.command;

import java.util.List;

/**
 * A decoded log entry.
 *
 * @param stampMs the proposing leader's timestamp, in milliseconds of group time; replicas use the
 *     larger of this and their last applied timestamp
 * @param wallMs the proposing leader's Unix time; 0 in an entry of format 1
 * @param commands to be applied in this order
 * @param keepsRequestIds whether the deduplication table keeps every id until it expires; it needs
 *     the format level {@code OPERATIONS}
 */
public record LogEntry(long stampMs, long wallMs, List<Command> commands, boolean keepsRequestIds) {
  /** An entry of format 1 or 2. */
  public LogEntry(long stampMs, long wallMs, List<Command> commands) {
    this(stampMs, wallMs, commands, false);
  }
}
