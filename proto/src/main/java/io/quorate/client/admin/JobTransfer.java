package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/**
 * How much of its data a running job has copied. The figures are estimates. A backup counts the
 * bytes of keys and values, a restore those of the backup's files, and a membership change those of
 * the new replicas.
 */
public record JobTransfer(
    long bytesDone,
    long bytesTotal,
    long bytesPerSecond,
    @Schema("Absent while the rate is not known") @Nullable Long secondsLeft) {}
