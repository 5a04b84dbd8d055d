package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A gateway, as of its last report. */
public record GatewayInfo(
    @Schema("Its host and port") String name,
    @Schema(
            value =
                "`draining`: it is shutting down; `stopped`: it has shut down; `silent`: its reports"
                    + " have ended without a shutdown",
            values = {"up", "draining", "stopped", "silent"})
        String state,
    @Schema("Absent for 0.7.0 and earlier") @Nullable String version,
    @Schema("Absent if it is stopped or silent, and for 0.7.0 and earlier")
        @Nullable GatewayUsage connections,
    @Schema("Absent if `connections` is") @Nullable GatewayUsage watches,
    @Schema("The time since its last report, if it is stopped or silent")
        @Nullable Long silentMs) {}
