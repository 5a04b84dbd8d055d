package io.quorate.client.admin;

/** A tenant's part of a group's work, as a moving average over about 30 seconds at its leader. */
public record WorkShare(
    String groupId,
    String tenant,
    @Schema("Its part of the work that the group does for all tenants") double sharePercent,
    @Schema("One unit is a byte that is read or written; operations and keys add fixed amounts")
        long workPerSecond,
    double operationsPerSecond,
    @Schema("How long an operation was queued, in its gateway and at the leader")
        double meanWaitMs) {}
