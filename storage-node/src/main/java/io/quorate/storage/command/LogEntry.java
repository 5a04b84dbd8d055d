package io.quorate.storage.command;

import java.util.List;

/**
 * A decoded log entry.
 *
 * @param stampMs the proposing leader's timestamp, in milliseconds of group time; replicas use the
 *     larger of this and their last applied timestamp
 * @param commands to be applied in this order
 */
public record LogEntry(long stampMs, List<Command> commands) {}
