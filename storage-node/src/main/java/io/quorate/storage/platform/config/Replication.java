package io.quorate.storage.platform.config;

import io.quorate.proto.config.ConfigException;
import io.quorate.runtime.settings.Settings;

/**
 * How a leader paces its messages to a follower. Both values must fit the election timeout.
 *
 * @param batchBytes the limit on the entries in one message
 */
public record Replication(int heartbeatMs, int batchBytes) {
  /** At half a megabyte, other requests are noticeably delayed while a new replica catches up. */
  public static final int DEFAULT_BATCH_BYTES = 128 << 10;

  static final int MIN_HEARTBEAT_MS = 10;

  private static final int DEFAULT_HEARTBEATS_PER_TIMEOUT = 4;

  /** A follower of an idle group gets only every second heartbeat. */
  private static final int MIN_HEARTBEATS_PER_TIMEOUT = 3;

  /** A heartbeat waits behind a batch, which takes a quarter of the timeout at 64 Mbit/s. */
  private static final int MAX_BATCH_BYTES_PER_MS = 2 << 10;

  public static int defaultHeartbeatMs(int electionTimeoutMs) {
    return electionTimeoutMs / DEFAULT_HEARTBEATS_PER_TIMEOUT;
  }

  static Replication read(Settings settings) {
    int timeoutMs = settings.integer("raft.election_timeout_ms");
    int heartbeatMs = settings.integer("raft.heartbeat_ms");
    int batchBytes = settings.integer("raft.batch_bytes");
    int mostMs = timeoutMs / MIN_HEARTBEATS_PER_TIMEOUT;
    if (heartbeatMs != 0 && (heartbeatMs < MIN_HEARTBEAT_MS || heartbeatMs > mostMs)) {
      throw new ConfigException(
          "raft.heartbeat_ms is %s; it must be from %s to %s, which is a third of raft.election_timeout_ms"
              .formatted(heartbeatMs, MIN_HEARTBEAT_MS, mostMs));
    }
    long mostBytes = (long) timeoutMs * MAX_BATCH_BYTES_PER_MS;
    if (batchBytes > mostBytes) {
      throw new ConfigException(
          "raft.batch_bytes is %s; it must be at most %s, which is 2KiB for each millisecond of raft.election_timeout_ms, because heartbeats wait behind a batch"
              .formatted(batchBytes, mostBytes));
    }
    return new Replication(
        heartbeatMs == 0 ? defaultHeartbeatMs(timeoutMs) : heartbeatMs, batchBytes);
  }
}
